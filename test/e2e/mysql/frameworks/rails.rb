# `migrate` runs a migration with a join table, and `use` writes to it.
require 'active_record'

ActiveRecord::Base.establish_connection(adapter: 'mysql2', host: '127.0.0.1', port: ENV['DB_PORT'], database: ENV['DB_NAME'],
                                        username: ENV['DB_USER'], password: ENV['DB_PASSWORD'], sslcipher: 'HIGH')
# the default of apps since Rails 7
ActiveRecord::Base.try(:partial_inserts=, false)

class CreateLibrary < ActiveRecord::Migration[6.1]
  def change
    create_table(:authors) { |t| t.string :name, index: { unique: true } }
    create_table(:books) { |t| t.references :editor, foreign_key: { to_table: :authors, on_delete: :cascade } }
    create_join_table :authors, :books
    create_table(:imports, id: false) { |t| t.json :content }
    add_column :imports, :id, :primary_key
  end
end

class Book < ActiveRecord::Base; end

class Author < ActiveRecord::Base
  has_and_belongs_to_many :books
end

if ARGV == ['migrate']
  CreateLibrary.migrate(:up)
else
  author = Author.create!(name: 'ada', books: [Book.new, Book.new, Book.new])
  author.books.delete(Book.first)
  puts "#{author.reload.books.count} rows with Active Record #{ActiveRecord.version}"
end

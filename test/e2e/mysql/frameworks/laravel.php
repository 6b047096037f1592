<?php
// `migrate` creates a pivot table and a table with a string key, and `use` writes to them.
require 'Illuminate/Database/autoload.php';

$manager = new Illuminate\Database\Capsule\Manager();
$manager->addConnection([
    'driver' => 'mysql', 'host' => '127.0.0.1', 'port' => getenv('DB_PORT'), 'database' => getenv('DB_NAME'),
    'username' => getenv('DB_USER'), 'password' => getenv('DB_PASSWORD'),
    'options' => [PDO::MYSQL_ATTR_SSL_CIPHER => 'HIGH', PDO::MYSQL_ATTR_SSL_VERIFY_SERVER_CERT => false],
]);
$database = $manager->getConnection();
$schema = $database->getSchemaBuilder();

if ($argv[1] === 'migrate') {
    $schema->create('sessions', fn ($table) => $table->string('id')->primary());
    $schema->create('role_user', fn ($table) => [$table->foreignId('role_id'), $table->foreignId('user_id')]);
} else {
    $database->table('sessions')->insert(['id' => 'a']);
    $database->table('role_user')->insert([['role_id' => 1, 'user_id' => 1], ['role_id' => 2, 'user_id' => 1]]);
    // a later migration can still add the primary key
    $schema->table('role_user', fn ($table) => $table->primary(['role_id', 'user_id']));
    echo $database->table('role_user')->count(), " rows with Illuminate Database\n";
}

import org.flywaydb.core.Flyway;

/** `migrate` applies the first migration of the folder flyway, and `use` the second one. */
class Migrate {
  public static void main(String[] arguments) throws Exception {
    var url = "jdbc:mysql://127.0.0.1:" + System.getenv("DB_PORT") + "/" + System.getenv("DB_NAME") + "?sslMode=REQUIRED";
    var flyway = Flyway.configure().dataSource(url, System.getenv("DB_USER"), System.getenv("DB_PASSWORD")).locations("filesystem:flyway")
      .target(arguments[0].equals("migrate") ? "1" : "2").load();
    var result = flyway.migrate();
    System.out.println(result.targetSchemaVersion + " migrations with Flyway " + result.flywayVersion);
  }
}

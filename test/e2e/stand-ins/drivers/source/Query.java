import java.sql.DriverManager;
import java.sql.SQLException;

/** Prints the result of the query in its argument. */
public class Query {
  public static void main(String[] args) throws SQLException {
    var env = System.getenv();
    try (var connection = DriverManager.getConnection(env.get("JDBC"), env.get("USERNAME"), env.get("PASSWORD"));
        var rows = connection.createStatement().executeQuery(args[0])) {
      rows.next();
      System.out.println(rows.getString(1));
    }
  }
}

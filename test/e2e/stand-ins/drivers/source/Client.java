import com.zaxxer.hikari.HikariDataSource;
import java.io.File;
import java.sql.SQLException;

/** JDBC with HikariCP, which fills its pool by itself. test/e2e/drivers/clients/run describes the steps. */
public class Client {
  private static final HikariDataSource pool = new HikariDataSource();

  public static void main(String[] args) throws Exception {
    boolean isMysql = args[0].equals("connector-j");
    String state = args[1];
    String url = System.getenv("JDBC");
    if (System.getenv("TUNED") != null) {
      url += url.contains("?") ? "&" : "?";
      url += isMysql ? "connectTimeout=2000&socketTimeout=10000" : "connectTimeout=2&socketTimeout=10";
      pool.setValidationTimeout(250);
    }
    pool.setJdbcUrl(url);
    pool.setUsername(System.getenv("USERNAME"));
    pool.setPassword(System.getenv("PASSWORD"));
    query("select 1");
    while (pool.getHikariPoolMXBean().getTotalConnections() < pool.getMaximumPoolSize()) Thread.sleep(200);
    System.out.println("ready");
    while (state.equals("idle") && !new File("/tmp/lost").exists()) Thread.sleep(200);
    while (true) {
      try {
        query("select 1");
        System.out.println("ok");
        if (state.equals("waiting")) query(isMysql ? "select sleep(3600)" : "select pg_sleep(3600)");
      } catch (SQLException error) {
        System.out.println("error " + error);
      }
      Thread.sleep(200);
    }
  }

  private static void query(String sql) throws SQLException {
    try (var connection = pool.getConnection(); var statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}

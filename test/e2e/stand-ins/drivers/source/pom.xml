<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>drivers</artifactId>
  <version>1.0.0</version>
  <dependencies>
    <dependency>
      <groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><version>7.1.0</version>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>42.7.15</version>
    </dependency>
    <dependency>
      <groupId>com.mysql</groupId><artifactId>mysql-connector-j</artifactId><version>9.7.0</version>
    </dependency>
  </dependencies>
</project>

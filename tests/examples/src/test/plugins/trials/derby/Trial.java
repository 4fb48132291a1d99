package trial;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Derby needs a default locale with a language. */
final class Trial {
  static String writeAndRead(Path folder, String text) throws SQLException {
    String url = "jdbc:derby:" + folder.resolve("db") + ";create=true";
    try (Connection db = DriverManager.getConnection(url);
        Statement sql = db.createStatement()) {
      sql.execute("create table texts (content varchar(9))");
      sql.execute("insert into texts values ('" + text + "')");
      ResultSet rows = sql.executeQuery("select content from texts");
      return rows.next() ? rows.getString(1) : "";
    }
  }
}

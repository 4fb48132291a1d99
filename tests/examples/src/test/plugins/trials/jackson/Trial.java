package trial;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

/** Jackson finds its modules through the context class loader. The server has a Jackson too. */
final class Trial {
  record Row(String text, Instant written) {}

  static String writeAndRead(Path folder, String text) throws IOException {
    ObjectMapper json = new ObjectMapper().findAndRegisterModules();
    json.writeValue(folder.resolve("row").toFile(), new Row(text, Instant.now()));
    return json.readValue(folder.resolve("row").toFile(), Row.class).text();
  }
}

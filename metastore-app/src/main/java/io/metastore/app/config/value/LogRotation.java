package io.metastore.app.config.value;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.Locale;

/**
 * Rules for the rotation of a log file, as in etcd's {@code --log-rotation-config-json}.
 *
 * @param daysMax age at which a rotated file is deleted; 0 or less for never
 * @param filesMax number of rotated files that are kept; 0 or less for all
 * @param localTime true for the local time in their names, false for UTC
 */
public record LogRotation(
    long bytesMax, int daysMax, int filesMax, boolean localTime, boolean compress) {
  private static final String FORM = "must be JSON such as {\"maxsize\": 100, \"compress\": true}";

  /** Parses the JSON. As in etcd, names may have any case, and unknown names are ignored. */
  public static LogRotation parse(String text) throws Setting.Refusal {
    long mebibytes = 0;
    int days = 0;
    int files = 0;
    boolean local = false;
    boolean compress = false;
    try (JsonParser json = new JsonFactory().createParser(text)) {
      if (json.nextToken() != JsonToken.START_OBJECT) {
        throw new Setting.Refusal(FORM);
      }
      for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
        switch (json.nextToken() == JsonToken.VALUE_NULL ? "" : name.toLowerCase(Locale.ROOT)) {
          case "maxsize" -> mebibytes = json.getIntValue();
          case "maxage" -> days = json.getIntValue();
          case "maxbackups" -> files = json.getIntValue();
          case "localtime" -> local = json.getBooleanValue();
          case "compress" -> compress = json.getBooleanValue();
          default -> json.skipChildren();
        }
      }
    } catch (IOException e) {
      throw new Setting.Refusal(FORM);
    }
    return new LogRotation((mebibytes > 0 ? mebibytes : 100) << 20, days, files, local, compress);
  }
}

package io.metastore.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Commands of the manual. */
final class ManualPage {
  private ManualPage() {}

  /** Returns the blocks of commands between a heading and the next one. */
  static List<String> blocks(String page, String heading) throws IOException {
    String text = Files.readString(Path.of("../docs").resolve(page));
    String section =
        text.split("\n##+ " + Pattern.quote(heading) + "\n", -1)[1].split("\n##+ ", -1)[0];
    return Pattern.compile("(?s)```sh\n(.*?)```")
        .matcher(section)
        .results()
        .map(block -> block.group(1))
        .toList();
  }
}

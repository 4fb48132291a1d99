package io.metastore.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The scheduler of docs/transactions.md, built and run by the commands of that guide. */
@Tag("examples")
final class SchedulerIT {
  private static final Guide GUIDE = new Guide("docs/transactions.md");

  // Not a temporary folder: hard links do not lead to another file system.
  private static final Path FOLDER = Path.of("target/scheduler").toAbsolutePath();

  @Test
  void jobWithinTheBudgetOutlivesItsWorker() throws Exception {
    ExampleProject.delete(FOLDER);
    LayeredRepository.create(FOLDER.resolve("repository"));
    ExampleProject project = ExampleProject.copy("embedding", FOLDER.resolve("embedding"));
    GUIDE.run(project.folder(), "mvn package");
    assertEquals(
        List.of(
            "report accepted: true",
            "export accepted: false",
            "the first worker has crashed: the store is closed",
            "the second worker has done report",
            "report accepted: true",
            "budget left: 3"),
        GUIDE.run(project.folder(), "example.SchedulerDemo").stream()
            .filter(line -> line.matches(".*(accepted:|worker has|budget left:) .*"))
            .toList());
  }
}

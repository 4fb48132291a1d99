package sweep;

import static sweep.Subject.SMALL;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The rows of the command line: {@code metastore} on MetaStore, and {@code etcdctl} on etcd. */
final class CommandRows extends Rows {
  private static final List<String> ETCDCTL = List.of("etcdctl");

  CommandRows() {
    super(Row.Via.CLI);
    once("put 37 B", same("put /small " + SMALL));
    once("get 37 B", same("get /small"));
    once("get 310 kB", same("get /large"));
    once("list 13000 keys", same("get --prefix /many/"));
    once(
        "delete 2300 keys",
        after(
            s -> s.fill("/old/", 2300, SMALL),
            run("del --prefix /old/ --yes", "del --prefix /old/")));
    once("grant a lease", same("lease grant 5"));
    once("lock and unlock", same("lock /command -- true"));
    once("members", same("member list"));
    once("status", run("status", "endpoint status --cluster"));
    once("users", same("user list"));
    once("compact many deletes", s -> compact(s.manyDeletes()).prepare(s));
    once(
        "etcdctl endpoint hashkv after many deletes",
        after(Subject::manyDeletes, s -> step(s, ETCDCTL, "endpoint hashkv")));
    once(
        "snapshot",
        after(Subject::forget, run("snapshot save --overwrite saved", "snapshot save saved")));
    once(
        "watch 700 past versions",
        s -> own("watch /deep --count 700 --rev " + s.versions()).prepare(s));
    once("history of 700 versions", after(Subject::versions, own("history /deep")));
    once("130 folders", own("ls /many/"));
    once(
        "diff of 2300 keys",
        s -> own("diff --prefix /old/ --from " + s.deleted("/old/", 2300)).prepare(s));
    once(
        "restore 2300 keys",
        s -> own("restore --yes --prefix /old/ --rev " + s.deleted("/old/", 2300)).prepare(s));
    Row.Setup export = own("export /many/ --overwrite --output keys.json");
    once("export 13000 keys", export);
    once("import 13000 keys", after(s -> export.prepare(s).run(), own("import keys.json")));
  }

  private static Row.Setup compact(long revision) {
    return run("compact --yes " + revision, "compact " + revision);
  }

  private static Row.Setup run(String ours, String etcds) {
    return s -> s.isEtcd() ? step(s, ETCDCTL, etcds) : step(s, s.client, ours);
  }

  private static Row.Setup same(String arguments) {
    return run(arguments, arguments);
  }

  private static Row.Setup own(String arguments) {
    return after(Subject::notEtcd, same(arguments));
  }

  private static Row.Step step(Subject s, List<String> program, String arguments) {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of(arguments.split(" ", -1)));
    int flags = command.contains("--") ? command.indexOf("--") : command.size();
    command.add(flags, "--endpoints=" + s.members.urls()[0]);
    Path errors = s.folder.resolve("errors");
    ProcessBuilder process =
        new ProcessBuilder(command)
            .directory(s.folder.toFile())
            .redirectOutput(Redirect.DISCARD)
            .redirectError(errors.toFile());
    return () -> {
      if (process.start().waitFor() != 0) {
        throw new IOException(Files.readString(errors));
      }
    };
  }
}

package io.metastore.tools.command;

import io.metastore.api.ClusterMember;
import io.metastore.api.Metastore;
import io.metastore.api.file.ShellWords;
import io.metastore.api.net.HostPort;
import io.metastore.api.net.Urls;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.context.DurationText;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command {@code metastore member}. */
@Command(name = "member", description = "List, add, promote, update and remove members.")
final class MemberCommand extends ClientCommand {
  private static final String MEMBER = "Name or id of the member.";
  private static final String URLS = "URLs at which the others reach it, separated by commas.";

  /** IP addresses, and the name of loopback. */
  private static final Pattern OWN_HOST = Pattern.compile("[\\d.]+|.*:.*|localhost");

  @Command(name = "list", description = "List the members.")
  int list() throws IOException {
    return listing(store -> store.admin().members().stream().map(MemberCommand::row));
  }

  private static OutputRow row(ClusterMember member) {
    return new OutputRow()
        .with("id", Notation.id(member.id()))
        .with("name", member.name())
        .with("role", role(member))
        .with("peer_urls", member.peerUrls())
        .with("client_urls", member.clientUrls());
  }

  private static String role(ClusterMember member) {
    if (member.replica()) {
      return "replica";
    }
    return member.learner() ? "learner" : "voter";
  }

  @Command(name = "add", description = "Add a member, and print the flags to start it with.")
  int add(
      @Parameters(paramLabel = "<name>", description = "Name of the new member.") String name,
      @Option(names = "--peer-urls", required = true, paramLabel = "<urls>", description = URLS)
          String urls,
      @Option(names = "--learner", description = "Add it without a vote.") boolean learner)
      throws IOException {
    return connected(
        store -> {
          // Read first: a cluster of one has no quorum once a second voter is added.
          List<ClusterMember> others = store.admin().members();
          if (others.stream().anyMatch(other -> other.name().equals(name))) {
            throw CommandFailure.usage("there is a member with the name " + name);
          }
          ClusterMember added =
              learner ? store.admin().addLearner(urls(urls)) : store.admin().addMember(urls(urls));
          List<String> cluster = new ArrayList<>();
          for (ClusterMember other : others) {
            other.peerUrls().forEach(url -> cluster.add(ClusterHealth.name(other) + "=" + url));
          }
          added.peerUrls().forEach(url -> cluster.add(name + "=" + url));
          String initial = String.join(",", cluster);
          String id = Notation.id(added.id());
          out()
              .result(
                  new OutputRow().with("id", id).with("initial_cluster", initial),
                  "Added the member " + id + ". Start it with these flags:");
          if (!out().isJson()) {
            out()
                .line("  " + ShellWords.flag("--name", name) + " --initial-cluster-state=existing");
            out()
                .line(
                    "  "
                        + ShellWords.flag("--initial-advertise-peer-urls", urls)
                        + " "
                        + ShellWords.flag("--initial-cluster", initial));
            out().line("  " + ShellWords.flag("--listen-peer-urls", listenUrls(added.peerUrls())));
            out().line(furtherSettings(added));
          }
          return 0;
        });
  }

  /** A name may be that of a proxy or a service, so its member listens on all interfaces. */
  static String listenUrls(List<URI> advertised) {
    return advertised.stream()
        .map(
            url ->
                HostPort.in(url).isEmpty() || OWN_HOST.matcher(Urls.host(url)).matches()
                    ? url.toString()
                    : url.getScheme() + "://0.0.0.0:" + url.toString().replaceAll(".*:|/$", ""))
        .distinct()
        .collect(Collectors.joining(","));
  }

  private String furtherSettings(ClusterMember added) {
    List<String> flags = new ArrayList<>(List.of("empty --data-dir", "--listen-client-urls"));
    if (added.peerUrls().stream().anyMatch(Urls::isSecure)) {
      flags.add("--peer-cert-file, --peer-key-file, --peer-trusted-ca-file");
    }
    if (endpoints().startsWith("https:")) {
      flags.add("--cert-file, --key-file");
    }
    return "It also needs its own "
        + String.join(", ", flags)
        + ", and the settings that the other members share.";
  }

  @Command(name = "promote", description = "Give a learner its vote.")
  int promote(@Parameters(paramLabel = "<member>", description = MEMBER) String member)
      throws IOException {
    return change(
        store -> store.admin().promoteMember(find(store, member)), member + " is a voter now.");
  }

  @Command(name = "update", description = "Change the peer URLs of a member.")
  int update(
      @Parameters(paramLabel = "<member>", description = MEMBER) String member,
      @Option(names = "--peer-urls", required = true, paramLabel = "<urls>", description = URLS)
          String urls)
      throws IOException {
    return change(
        store -> store.admin().updateMember(find(store, member), urls(urls)),
        "Updated the member " + member + ".");
  }

  @Command(name = "remove", description = "Remove a member, after a confirmation.")
  int remove(
      @Parameters(paramLabel = "<member>", description = MEMBER) String member,
      @Mixin ConsentFlags consent)
      throws IOException {
    return connected(
        store -> {
          long id = find(store, member);
          if (consent.isDryRun()) {
            return done("Would remove the member " + Notation.id(id) + ".");
          }
          consent.require(this, "Remove the member " + member);
          store.admin().removeMember(id);
          return done("Removed the member " + member + ".");
        });
  }

  @Command(
      name = "keep",
      description = "Remove all other members, while the named ones are healthy. Replicas stay.")
  int keep(
      @Parameters(paramLabel = "<name>", arity = "1..*", description = "Members that stay.")
          List<String> names,
      @Option(
              names = "--wait",
              defaultValue = "2m",
              paramLabel = "<duration>",
              description = "Longest wait before each removal. Default: 2m")
          String patience,
      @Option(
              names = "--deployed",
              paramLabel = "<file>",
              description =
                  "For hooks: the client URLs of the members that are deployed, one on each line."
                      + " No cluster is needed if there are no more of them than names, or none was founded.")
          @Nullable Path deployed,
      @Option(
              names = "--remove-replicas",
              paramLabel = "<file>",
              description =
                  "For hooks: the names of replicas to remove too, one on each line. The file may be"
                      + " missing. The command succeeds even if the cluster does not remove them.")
          @Nullable Path replicas,
      @Mixin ConsentFlags consent)
      throws IOException {
    return locally(
        () -> {
          Optional<String> needless =
              deployed == null
                  ? Optional.empty()
                  : new DeployedMembers(InetAddress::getByName)
                      .whyNoRemoval(deployed, names.size(), access().resolve(streams()));
          int exitCode =
              needless.isPresent() ? done(needless.get()) : removeOthers(names, patience, consent);
          if (exitCode != 0 || replicas == null || Files.notExists(replicas)) {
            return exitCode;
          }
          // A replica that stays listed does no harm, so a failed removal must not stop an upgrade.
          return removeReplicas(lines(replicas), consent) == ExitCodes.USAGE ? ExitCodes.USAGE : 0;
        });
  }

  private static List<String> lines(Path replicas) {
    try {
      return Files.readString(replicas).lines().map(String::strip).toList();
    } catch (IOException e) {
      throw CommandFailure.usage(
          "--remove-replicas=" + replicas + ": must be a readable text file");
    }
  }

  private int removeReplicas(List<String> names, ConsentFlags consent) throws IOException {
    return connected(
        store -> {
          List<ClusterMember> surplus =
              store.admin().members().stream()
                  .filter(member -> member.replica() && names.contains(member.name()))
                  .toList();
          if (surplus.isEmpty()) {
            return 0;
          }
          String listed = String.join(", ", surplus.stream().map(ClusterMember::name).toList());
          if (consent.isDryRun()) {
            return done("Would remove " + listed + ".");
          }
          consent.require(this, "Remove " + listed);
          for (ClusterMember replica : surplus) {
            store.admin().removeMember(replica.id());
            printRemoved(replica.name());
          }
          return 0;
        });
  }

  private int removeOthers(List<String> names, String patience, ConsentFlags consent)
      throws IOException {
    return connected(
        store -> {
          Duration wait = DurationText.parse("--wait", patience);
          ScaleDown scaleDown = ScaleDown.of(store, names);
          if (scaleDown.surplus().isEmpty()) {
            return done("There is no other member.");
          }
          String surplus = String.join(", ", scaleDown.surplus());
          if (consent.isDryRun()) {
            return done("Would remove " + surplus + ".");
          }
          consent.require(this, "Remove " + surplus + ", and members that join meanwhile");
          long endpoint = store.status().member().id();
          while (!scaleDown.surplus().isEmpty()) {
            removeSurplus(scaleDown, wait);
            if (!scaleDown.findLateJoiners(endpoint, wait)) {
              out()
                  .note(
                      "The endpoint was removed. Check with `metastore member list` that nobody has joined.");
            }
          }
          return 0;
        });
  }

  private void removeSurplus(ScaleDown scaleDown, Duration wait)
      throws IOException, InterruptedException {
    while (!scaleDown.surplus().isEmpty()) {
      printRemoved(scaleDown.removeNext(wait));
    }
  }

  private void printRemoved(String name) {
    out().result(new OutputRow().with("removed", name), "Removed the member " + name + ".");
    out().flush();
  }

  @Command(name = "move-leader", description = "Make a member the leader.")
  int moveLeader(@Parameters(paramLabel = "<member>", description = MEMBER) String member)
      throws IOException {
    return change(
        store -> store.admin().moveLeader(find(store, member)), member + " is the leader.");
  }

  private static List<URI> urls(String text) {
    return Stream.of(text.split(",", -1)).map(URI::create).toList();
  }

  private static long find(Metastore store, String nameOrId) {
    String id = nameOrId.replaceFirst("^0+", "");
    List<ClusterMember> found =
        store.admin().members().stream()
            .filter(
                member ->
                    (!nameOrId.isEmpty() && member.name().equals(nameOrId))
                        || Notation.id(member.id()).equalsIgnoreCase(id))
            .toList();
    if (found.size() > 1) {
      throw CommandFailure.usage("several members have the name " + nameOrId + ": use the id");
    }
    if (found.isEmpty()) {
      throw new CommandFailure(
          ExitCodes.NOT_FOUND, "there is no member " + nameOrId + ": see `metastore member list`");
    }
    return found.getFirst().id();
  }
}

package io.metastore.app.config;

import io.metastore.api.net.HostPort;
import io.metastore.api.net.Urls;
import io.metastore.app.config.value.Setting.Refusal;
import java.net.URI;
import java.nio.file.Path;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import javax.naming.Context;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/**
 * Search for the members of a new cluster in the SRV records of a domain. Source: etcd {@code
 * client/pkg/srv/srv.go}.
 *
 * @param resolver URL of the name server: {@code dns:} for that of the system
 */
record DnsDiscovery(String resolver, SearchList search) {
  private static final String SRV = "SRV";

  static DnsDiscovery ofSystem() {
    return new DnsDiscovery("dns:", SearchList.read(Path.of("/etc/resolv.conf")));
  }

  /**
   * Returns the members by name. The others have numbers for names until they tell their own, which
   * has no effect on the ids of members.
   *
   * @param suffix suffix of the service; empty for none
   * @param name name of this member
   * @param own peer URLs of this member. The record must have the address of one, by any name
   * @throws Refusal if there are no records, or none for this member
   */
  Map<String, List<URI>> members(String domain, String suffix, String name, List<URI> own)
      throws Refusal {
    String scheme = Urls.isSecure(own.getFirst()) ? "https" : "http";
    String service =
        (scheme.equals("https") ? "_etcd-server-ssl" : "_etcd-server")
            + (suffix.isEmpty() ? "" : "-" + suffix)
            + "._tcp."
            + domain;
    // In an order that does not depend on the name server.
    TreeSet<String> records = firstRecords(service);
    Map<String, List<URI>> members = new LinkedHashMap<>();
    int number = 0;
    for (String record : records) {
      URI url = URI.create(scheme + "://" + record);
      if (HostPort.in(url).isEmpty()) {
        throw new Refusal("has an SRV record without a valid host and port: " + record);
      }
      if (!members.containsKey(name)
          && own.stream().anyMatch(mine -> Hosts.SYSTEM.includes(mine, url))) {
        members.put(name, List.of(url));
        continue;
      }
      if (name.equals(Integer.toString(number))) {
        number++;
      }
      members.put(Integer.toString(number++), List.of(url));
    }
    if (!members.containsKey(name)) {
      throw new Refusal(
          "must have a record for this member, "
              + own.stream().map(URI::toString).collect(Collectors.joining(","))
              + "; those of "
              + service
              + " are "
              + String.join(", ", records));
    }
    return members;
  }

  /** Returns the records of the first name from the search list that has any. */
  private TreeSet<String> firstRecords(String service) throws Refusal {
    List<String> names = search.candidates(service);
    String reason = "";
    for (String name : names) {
      try {
        return records(name);
      } catch (Refusal none) {
        if (name.equals(service)) {
          reason = none.reason();
        }
      }
    }
    throw new Refusal(
        names.size() == 1
            ? reason
            : reason + "; also tried in the search domains " + String.join(", ", search.domains()));
  }

  /** Returns the host and port in each record. */
  // JNDI takes only a Hashtable. Its provider for DNS returns text and deserialises nothing.
  @SuppressWarnings({"JdkObsolete", "BanJNDI"})
  private TreeSet<String> records(String service) throws Refusal {
    Hashtable<String, String> environment = new Hashtable<>();
    environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    environment.put(Context.PROVIDER_URL, resolver);
    TreeSet<String> targets = new TreeSet<>();
    try {
      DirContext context = new InitialDirContext(environment);
      try {
        Attribute found = context.getAttributes(service, new String[] {SRV}).get(SRV);
        if (found == null) {
          throw new Refusal("must have SRV records; " + service + " has none");
        }
        NamingEnumeration<?> records = found.getAll();
        while (records.hasMore()) {
          // Priority, weight, port and host.
          String[] fields = String.valueOf(records.next()).split(" ", -1);
          targets.add(
              fields[3].replaceFirst("\\.$", "").toLowerCase(Locale.ROOT) + ":" + fields[2]);
        }
      } finally {
        context.close();
      }
    } catch (NamingException e) {
      throw new Refusal("cannot be looked up: " + service + ": " + e.getMessage());
    }
    return targets;
  }
}

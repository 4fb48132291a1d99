package io.metastore.core.tls;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files with two lists of revoked certificates, as during the rotation of an authority. */
final class RevocationFileTest {
  @TempDir private Path folder;
  private byte[] der;
  private String pem;

  @BeforeEach
  void makeList() throws Exception {
    CertifiedKey authority = TestFiles.authority("ca");
    CertifiedKey gone = TestFiles.member(authority, "gone");
    der = Files.readAllBytes(new TestFiles(folder).revocations(authority, gone.certificate()));
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    pem = "-----BEGIN X509 CRL-----\n" + body + "\n-----END X509 CRL-----\n";
  }

  private int lists(byte[]... parts) throws Exception {
    Path file = Files.write(folder.resolve("lists"), Der.join(parts));
    return Certificates.readRevocations(file, FileContents.read(List.of(file))).size();
  }

  private int lists(String text) throws Exception {
    return lists(text.getBytes(UTF_8));
  }

  @Test
  void everyListOfAWholeFileCounts() throws Exception {
    assertEquals(2, lists(der, der));
    assertEquals(2, lists(pem + pem));
    assertEquals(2, lists(pem.strip() + pem.strip()));
    assertEquals(2, lists(("\uFEFF" + pem + "# the new CA\n\n" + pem).replace("\n", "\r\n")));
  }

  @Test
  void aDamagedSecondListIsNotPassedOver() {
    List<String> lines = pem.lines().toList();
    for (int i = 1; i < lines.size(); i++) {
      String head = String.join("\n", lines.subList(0, i));
      String tail = String.join("\n", lines.subList(i, lines.size()));
      String gap = pem.replace(lines.get(i), "");
      for (String damaged : List.of(head, tail, gap)) {
        assertThrows(TlsException.class, () -> lists(pem + damaged), damaged);
      }
    }
    assertThrows(TlsException.class, () -> lists(pem.getBytes(UTF_8), pem.getBytes(UTF_16LE)));
    assertThrows(TlsException.class, () -> lists(pem.getBytes(UTF_8), der));
    assertThrows(TlsException.class, () -> lists(der, Arrays.copyOf(der, der.length - 1)));
  }
}

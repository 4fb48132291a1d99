package io.metastore.core.tls;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A runtime as jlink of Java 21 makes it. */
@Isolated
final class MissingCurvesTest {
  @Test
  void theMissingModuleIsNamed(@TempDir Path folder) throws Exception {
    KeyFiles keys =
        new TestFiles(folder)
            .write(
                "own",
                CertifiedKey.selfSigned(
                    CertifiedKey.newKey(),
                    TestFiles.request("x", Set.of(CertificateRequest.Usage.SERVER))));
    FileContents contents = FileContents.read(List.of(keys.certificate(), keys.key()));
    Provider curves = Security.getProvider("SunEC");
    int position = List.of(Security.getProviders()).indexOf(curves) + 1;
    Security.removeProvider("SunEC");
    try {
      for (Executable use :
          List.<Executable>of(
              () -> OwnCertificate.read(keys, contents, Instant.now(), new Flaws()),
              CertifiedKey::newKey)) {
        String failure = assertThrows(Exception.class, use).toString();
        assertTrue(failure.contains("jdk.crypto.ec"), failure);
      }
    } finally {
      Security.insertProviderAt(curves, position);
    }
  }
}

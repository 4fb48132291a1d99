package io.metastore.support;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.HexFormat;

/** Writer of lists of revoked certificates, in the format of RFC 5280. */
public final class RevocationList {
  private static final int INTEGER = 0x02;
  private static final int BITS = 0x03;
  private static final int TIME = 0x17;
  private static final int SEQUENCE = 0x30;
  private static final byte[] ECDSA_SHA256 = HexFormat.of().parseHex("300a06082a8648ce3d040302");

  private RevocationList() {}

  /**
   * Returns a list.
   *
   * @param authority certificate of the authority that has issued the others
   * @param key the authority's key, for ECDSA
   * @param revoked certificates in the list; it may be empty
   */
  public static byte[] of(X509Certificate authority, PrivateKey key, X509Certificate... revoked)
      throws GeneralSecurityException {
    byte[] time = value(TIME, "260101000000Z".getBytes(StandardCharsets.US_ASCII));
    byte[][] entries = new byte[revoked.length][];
    for (int i = 0; i < revoked.length; i++) {
      byte[] number = value(INTEGER, revoked[i].getSerialNumber().toByteArray());
      entries[i] = value(SEQUENCE, number, time);
    }
    byte[] content =
        value(
            SEQUENCE,
            value(INTEGER, new byte[] {1}),
            ECDSA_SHA256,
            authority.getSubjectX500Principal().getEncoded(),
            time,
            // The standard forbids an empty list here.
            revoked.length == 0 ? new byte[0] : value(SEQUENCE, entries));
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(key);
    signature.update(content);
    return value(SEQUENCE, content, ECDSA_SHA256, value(BITS, new byte[] {0}, signature.sign()));
  }

  private static byte[] value(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    int length = content.size();
    if (length > 127) {
      out.write(0x82); // the length takes two bytes
      out.write(length >>> 8);
    }
    out.write(length);
    out.writeBytes(content.toByteArray());
    return out.toByteArray();
  }
}

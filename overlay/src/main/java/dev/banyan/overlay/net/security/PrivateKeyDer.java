package dev.banyan.overlay.net.security;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;

/** Reads private keys in DER: PKCS#8, and the older RSA (PKCS#1) and EC (SEC 1) forms, which it converts to PKCS#8. */
final class PrivateKeyDer {
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA");

    private static final int INTEGER = 0x02;
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;
    /** The DER tag of the curve parameters in a SEC 1 key. */
    private static final int CURVE = 0xA0;

    private static final byte[] PKCS8_VERSION = {INTEGER, 1, 0};
    /** The algorithm identifier of RSA: OID 1.2.840.113549.1.1.1 with NULL parameters. */
    private static final byte[] RSA_ALGORITHM_ID = HexFormat.of().parseHex("300d06092a864886f70d0101010500");
    /** The OID of EC keys, 1.2.840.10045.2.1. In an algorithm identifier, the curve's OID follows it. */
    private static final byte[] EC_OID = HexFormat.of().parseHex("06072a8648ce3d0201");

    private PrivateKeyDer() {}

    /**
     * @param label the label of the PEM block
     */
    static PrivateKey read(String label, byte[] der) throws GeneralSecurityException {
        return switch (label) {
            case "PRIVATE KEY" -> readPkcs8(der);
            case "RSA PRIVATE KEY" ->
                readPkcs8(encodeElement(SEQUENCE, PKCS8_VERSION, RSA_ALGORITHM_ID, encodeElement(OCTET_STRING, der)));
            case "EC PRIVATE KEY" ->
                readPkcs8(encodeElement(
                        SEQUENCE,
                        PKCS8_VERSION,
                        encodeElement(SEQUENCE, EC_OID, readCurveParameters(der)),
                        encodeElement(OCTET_STRING, der)));
            default -> throw new InvalidKeySpecException("only RSA, EC and Ed25519 are supported");
        };
    }

    private static PrivateKey readPkcs8(byte[] der) throws GeneralSecurityException {
        InvalidKeySpecException lastFailure = null;
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der));
            } catch (InvalidKeySpecException e) {
                lastFailure = e;
            }
        }
        throw new InvalidKeySpecException("it is not an RSA, EC or Ed25519 key", lastFailure);
    }

    private static byte[] readCurveParameters(byte[] sec1) throws InvalidKeySpecException {
        ByteBuffer key = ByteBuffer.wrap(readContent(ByteBuffer.wrap(sec1), SEQUENCE));
        readContent(key, INTEGER);
        readContent(key, OCTET_STRING);
        return readContent(key, CURVE);
    }

    /** Returns the content of the next DER element, which must have this tag. */
    private static byte[] readContent(ByteBuffer der, int tag) throws InvalidKeySpecException {
        if (der.remaining() < 2 || (der.get() & 0xFF) != tag) {
            throw new InvalidKeySpecException("it does not specify its curve");
        }
        int length = der.get() & 0xFF;
        if (length > 0x80) {
            int lengthFieldBytes = length - 0x80;
            length = 0;
            for (int i = 0; i < lengthFieldBytes && der.hasRemaining(); i++) {
                length = (length << 8) | (der.get() & 0xFF);
            }
        }
        if (length < 0 || length > der.remaining()) {
            throw new InvalidKeySpecException("it is truncated");
        }
        byte[] content = new byte[length];
        der.get(content);
        return content;
    }

    private static byte[] encodeElement(int tag, byte[]... parts) {
        int length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
        ByteBuffer der = ByteBuffer.allocate(length + 4).put((byte) tag);
        if (length < 0x80) {
            der.put((byte) length);
        } else if (length < 0x100) {
            der.put((byte) 0x81).put((byte) length);
        } else {
            der.put((byte) 0x82).putShort((short) length);
        }
        for (byte[] part : parts) {
            der.put(part);
        }
        byte[] bytes = new byte[der.position()];
        der.flip().get(bytes);
        return bytes;
    }
}

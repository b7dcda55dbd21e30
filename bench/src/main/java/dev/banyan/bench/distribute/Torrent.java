package dev.banyan.bench.distribute;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Encodes a single-file torrent (BEP 3). */
final class Torrent {
    /** A common piece size for files of up to a few GB. */
    static final int PIECE_BYTES = 256 * 1024;

    private Torrent() {}

    /** Returns the bencoded torrent, given the tracker's announce URL. */
    static byte[] of(Path file, String announceUrl) throws IOException, NoSuchAlgorithmException {
        byte[] hashes = pieceHashes(file);
        ByteArrayOutputStream torrent = new ByteArrayOutputStream();
        // Bencoding requires sorted keys.
        torrent.writeBytes(ascii("d" + bencode("announce") + bencode(announceUrl) + bencode("info")));
        torrent.writeBytes(ascii("d" + bencode("length") + "i" + Files.size(file) + "e" + bencode("name")
                + bencode(String.valueOf(file.getFileName())) + bencode("piece length") + "i" + PIECE_BYTES + "e"
                + bencode("pieces") + hashes.length + ":"));
        torrent.writeBytes(hashes);
        torrent.writeBytes(ascii("ee"));
        return torrent.toByteArray();
    }

    private static byte[] pieceHashes(Path file) throws IOException, NoSuchAlgorithmException {
        MessageDigest sha1 = MessageDigest.getInstance("SHA-1");
        ByteArrayOutputStream hashes = new ByteArrayOutputStream();
        try (InputStream in = Files.newInputStream(file)) {
            for (byte[] piece = in.readNBytes(PIECE_BYTES); piece.length > 0; piece = in.readNBytes(PIECE_BYTES)) {
                hashes.writeBytes(sha1.digest(piece));
            }
        }
        return hashes.toByteArray();
    }

    private static String bencode(String text) {
        return text.length() + ":" + text;
    }

    static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}

package io.cyxcloud.s3.protocol.core;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.CodingErrorAction;
import java.util.Arrays;
import java.util.List;

/**
 * Converts between the octets of a header value and text, without loss (RFC 9110, 5.5).
 *
 * <p>A value is read as UTF-8. If it is not valid UTF-8, each octet from 0x80 up is escaped as the
 * private-use character U+F700 plus its value, which survives being stored as UTF-8. An octet
 * string has one char per octet, which is how the HTTP server represents values.
 */
public final class HeaderText {
    private static final int ESCAPE_BASE = 0xF700;

    private HeaderText() {}

    /** Returns the text of an octet string. */
    public static String decode(String octets) {
        if (isAscii(octets)) {
            return octets;
        }
        try {
            String text =
                    UTF_8.newDecoder()
                            .decode(ByteBuffer.wrap(octets.getBytes(ISO_8859_1)))
                            .toString();
            return text.chars().anyMatch(HeaderText::isEscape) ? escape(octets) : text;
        } catch (CharacterCodingException e) {
            return escape(octets);
        }
    }

    /** Returns the octet string of a text: the inverse of {@link #decode}. */
    public static String encode(String text) {
        return isAscii(text) ? text : new String(bytes(text), ISO_8859_1);
    }

    /** Returns the octets of a text. */
    public static byte[] bytes(String text) {
        if (isAscii(text)) {
            return text.getBytes(ISO_8859_1);
        }
        ByteBuffer out = ByteBuffer.allocate(3 * text.length()); // UTF-8 needs up to 3 per char
        CharsetEncoder encoder = UTF_8.newEncoder().onMalformedInput(CodingErrorAction.REPLACE);
        CharBuffer in = CharBuffer.wrap(text);
        for (int at = 0; at < text.length(); at++) {
            if (isEscape(text.charAt(at))) {
                encoder.encode(in.limit(at), out, true);
                out.put((byte) (in.limit(at + 1).get() - ESCAPE_BASE));
            }
        }
        encoder.encode(in.limit(text.length()), out, true);
        return Arrays.copyOf(out.array(), out.position());
    }

    /**
     * Returns the texts whose {@link #bytes} a client may have signed. Most sign the octets that
     * they send. The Java and JavaScript SDKs send characters as Latin-1, but sign them as UTF-8.
     */
    public static List<String> signedForms(String text) {
        return isAscii(text) ? List.of(text) : List.of(text, encode(text));
    }

    /** Reads escaped octets as Latin-1, for values that are interpreted instead of returned. */
    public static String readable(String text) {
        if (isAscii(text)) {
            return text;
        }
        StringBuilder out = new StringBuilder(text.length());
        text.chars().forEach(c -> out.append((char) (isEscape(c) ? c - ESCAPE_BASE : c)));
        return out.toString();
    }

    /** Returns whether a header can have this value: it has no control character but tab. */
    public static boolean isValid(String text) {
        return text.chars().noneMatch(c -> (c < 0x20 && c != '\t') || c == 0x7f);
    }

    private static String escape(String octets) {
        StringBuilder out = new StringBuilder(octets.length());
        octets.chars().forEach(c -> out.append((char) (c < 0x80 ? c : ESCAPE_BASE + c)));
        return out.toString();
    }

    private static boolean isEscape(int c) {
        return c >= ESCAPE_BASE + 0x80 && c <= ESCAPE_BASE + 0xFF;
    }

    private static boolean isAscii(String text) {
        int bits = 0;
        for (int i = 0; i < text.length(); i++) {
            bits |= text.charAt(i);
        }
        return bits < 0x80;
    }
}

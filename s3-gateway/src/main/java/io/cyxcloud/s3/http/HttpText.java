package io.cyxcloud.s3.http;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Decodes HTTP header text the way S3 clients encode it. */
final class HttpText {
    private HttpText() {}

    /** Reinterprets text that the HTTP decoder read as Latin-1 as UTF-8, if it is valid UTF-8. */
    static String decoded(String latin1) {
        int bits = 0;
        for (int i = 0; i < latin1.length(); i++) {
            bits |= latin1.charAt(i);
        }
        if (bits < 0x80) {
            return latin1;
        }
        byte[] raw = latin1.getBytes(StandardCharsets.ISO_8859_1);
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(raw)).toString();
        } catch (CharacterCodingException e) {
            return latin1;
        }
    }
}

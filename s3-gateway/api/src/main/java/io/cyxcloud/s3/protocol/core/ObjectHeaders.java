package io.cyxcloud.s3.protocol.core;

import io.cyxcloud.events.object.ObjectAttributes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The metadata that an upload's headers attach to an object.
 *
 * @param system system headers such as content-type, by lower-case name
 * @param user user metadata by lower-case name, without {@code x-amz-meta-}
 */
public record ObjectHeaders(Map<String, String> system, Map<String, String> user) {
    /** Limit on the names and values of user metadata, in UTF-8 bytes. */
    static final int USER_METADATA_BYTES_MAX = 2048;

    /** Limit on the system headers, which S3 returns unchanged. */
    static final int SYSTEM_BYTES_MAX = 6144;

    private static final Pattern ADDRESS = Pattern.compile("(?:/|https?://)[!-~]{0,2040}");

    private static final String USER_PREFIX = "x-amz-meta-";

    /** The standard headers that are stored with an object, in lower case. */
    public static final List<String> SYSTEM =
            List.of(
                    "cache-control",
                    "content-disposition",
                    "content-encoding",
                    "content-language",
                    "content-type",
                    "expires");

    private static final String AWS_CHUNKED = "aws-chunked";
    private static final String TYPE_DEFAULT = "binary/octet-stream";

    public ObjectHeaders {
        system = Map.copyOf(system);
        user = Map.copyOf(user);
    }

    /**
     * Extracts the object metadata from a request's headers.
     *
     * @throws S3Exception MetadataTooLarge, InvalidRedirectLocation
     */
    public static ObjectHeaders of(Headers headers) {
        Map<String, String> system = new TreeMap<>();
        Map<String, String> user = new TreeMap<>();
        for (String name : SYSTEM) {
            String value = String.join(",", headers.all(name)).trim();
            value = name.equals("content-encoding") ? withoutAwsChunked(value) : value;
            if (!value.isEmpty()) {
                system.put(name, value);
            }
        }
        system.putIfAbsent("content-type", TYPE_DEFAULT);
        redirect(headers).ifPresent(address -> system.put(ObjectAttributes.REDIRECT, address));
        for (String name : headers.names()) {
            if (name.startsWith(USER_PREFIX)) {
                user.put(
                        name.substring(USER_PREFIX.length()),
                        headers.all(name).stream()
                                .map(value -> HeaderText.readable(value).trim())
                                .collect(Collectors.joining(",")));
            }
        }
        check(user, USER_METADATA_BYTES_MAX);
        check(system, SYSTEM_BYTES_MAX);
        return new ObjectHeaders(system, user);
    }

    private static Optional<String> redirect(Headers headers) {
        Optional<String> address = Optional.ofNullable(headers.first(ObjectAttributes.REDIRECT));
        if (address.isPresent() && !ADDRESS.matcher(address.get()).matches()) {
            throw S3Error.INVALID_REDIRECT_LOCATION.failure();
        }
        return address;
    }

    private static void check(Map<String, String> fields, int bytesMax) {
        int size =
                fields.entrySet().stream()
                        .mapToInt(e -> bytes(e.getKey()) + bytes(e.getValue()))
                        .sum();
        if (size > bytesMax) {
            throw S3Error.METADATA_TOO_LARGE
                    .failure()
                    .with("Size", Integer.toString(size))
                    .with("MaxSizeAllowed", Integer.toString(bytesMax));
        }
    }

    private static int bytes(String text) {
        return HeaderText.bytes(text).length;
    }

    /** Removes aws-chunked, which describes the transfer and not the object. */
    private static String withoutAwsChunked(String encodings) {
        return Arrays.stream(encodings.split(",", -1))
                .filter(encoding -> !encoding.trim().equalsIgnoreCase(AWS_CHUNKED))
                .collect(Collectors.joining(","))
                .trim();
    }

    /**
     * Returns user metadata or a rule id as S3 sends it: as an RFC 2047 encoded word unless it is
     * printable ASCII.
     */
    public static String printable(String value) {
        return value.chars().allMatch(c -> c == '\t' || (c >= 0x20 && c < 0x7f))
                ? value
                : "=?UTF-8?B?"
                        + Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8))
                        + "?=";
    }
}

package io.cyxcloud.s3.lifecycle.core;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleRule.AfterDays;
import io.cyxcloud.events.bucket.LifecycleRule.ExpiredDeleteMarkers;
import io.cyxcloud.events.bucket.LifecycleRule.OnDate;
import io.cyxcloud.events.bucket.LifecycleTransition;
import io.cyxcloud.placement.api.query.Expiry;
import io.cyxcloud.s3.protocol.core.HttpDate;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.ObjectHeaders;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Formats lifecycle configurations and expiration headers as S3 does. */
public final class LifecycleFormatter {
    private LifecycleFormatter() {}

    /** Returns the configuration as XML, with elements in S3's order. */
    public static String document(Lifecycle lifecycle) {
        XmlWriter xml = XmlWriter.document("LifecycleConfiguration");
        for (LifecycleRule rule : lifecycle.rules()) {
            xml.open("Rule").text("ID", rule.id());
            if (rule.legacyPrefix()) {
                prefix(xml, rule.filter());
            } else {
                filter(xml, rule.filter());
            }
            xml.text("Status", rule.enabled() ? "Enabled" : "Disabled");
            transitions(xml, rule);
            actions(xml, rule);
            xml.close();
        }
        return xml.finish();
    }

    /**
     * Returns the response headers for a version that a rule will expire; empty if the expiry is
     * null.
     */
    public static Map<String, String> headers(@Nullable Expiry expiry) {
        return expiry == null
                ? Map.of()
                : Map.of(
                        "x-amz-expiration",
                        "expiry-date=\"%s\", rule-id=\"%s\""
                                .formatted(
                                        HttpDate.format(expiry.atMs()),
                                        ObjectHeaders.printable(expiry.rule())));
    }

    /**
     * Returns the response headers for a multipart upload that a rule will abort; empty if the
     * expiry is null.
     */
    public static Map<String, String> abortHeaders(@Nullable Expiry expiry) {
        return expiry == null
                ? Map.of()
                : Map.of(
                        "x-amz-abort-date",
                        HttpDate.format(expiry.atMs()),
                        "x-amz-abort-rule-id",
                        ObjectHeaders.printable(expiry.rule()));
    }

    private static void filter(XmlWriter xml, LifecycleFilter filter) {
        int conditions =
                filter.tags().size()
                        + (filter.prefix() == null ? 0 : 1)
                        + (filter.sizeAboveBytes() == null ? 0 : 1)
                        + (filter.sizeBelowBytes() == null ? 0 : 1);
        xml.open("Filter");
        if (conditions > 1) {
            xml.open("And");
        }
        prefix(xml, filter);
        new TreeMap<>(filter.tags())
                .forEach((key, value) ->
                        xml.open("Tag").text("Key", key).text("Value", value).close());
        if (filter.sizeAboveBytes() != null) {
            xml.text("ObjectSizeGreaterThan", filter.sizeAboveBytes());
        }
        if (filter.sizeBelowBytes() != null) {
            xml.text("ObjectSizeLessThan", filter.sizeBelowBytes());
        }
        if (conditions > 1) {
            xml.close();
        }
        xml.close();
    }

    private static void prefix(XmlWriter xml, LifecycleFilter filter) {
        if (filter.prefix() != null) {
            xml.text("Prefix", filter.prefix());
        }
    }

    private static void transitions(XmlWriter xml, LifecycleRule rule) {
        for (LifecycleTransition action : rule.transitions()) {
            xml.open(TransitionParser.CURRENT);
            if (action.dateMs() == null) {
                xml.text("Days", action.days());
            } else {
                xml.text("Date", IsoTime.format(action.dateMs()));
            }
            xml.text("StorageClass", action.storageClass()).close();
        }
        for (LifecycleTransition action : rule.noncurrentTransitions()) {
            xml.open(TransitionParser.NONCURRENT).text("NoncurrentDays", action.days());
            if (action.newerNoncurrent() > 0) {
                xml.text("NewerNoncurrentVersions", action.newerNoncurrent());
            }
            xml.text("StorageClass", action.storageClass()).close();
        }
    }

    private static void actions(XmlWriter xml, LifecycleRule rule) {
        if (rule.expiration() != null) {
            xml.open("Expiration");
            switch (rule.expiration()) {
                case AfterDays(int days) -> xml.text("Days", days);
                case OnDate(long fromMs) -> xml.text("Date", IsoTime.format(fromMs));
                case ExpiredDeleteMarkers(boolean removed) ->
                        xml.text("ExpiredObjectDeleteMarker", removed);
            }
            xml.close();
        }
        if (rule.noncurrentDays() > 0) {
            xml.open("NoncurrentVersionExpiration").text("NoncurrentDays", rule.noncurrentDays());
            if (rule.newerNoncurrent() > 0) {
                xml.text("NewerNoncurrentVersions", rule.newerNoncurrent());
            }
            xml.close();
        }
        if (rule.abortDays() > 0) {
            xml.open("AbortIncompleteMultipartUpload")
                    .text("DaysAfterInitiation", rule.abortDays())
                    .close();
        }
    }
}

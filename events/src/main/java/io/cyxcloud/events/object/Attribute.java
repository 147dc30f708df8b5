package io.cyxcloud.events.object;

import static io.cyxcloud.events.object.AttributeRule.KEPT;
import static io.cyxcloud.events.object.AttributeRule.REJECTED;
import static io.cyxcloud.events.object.AttributeRule.RESET;

import java.util.Locale;
import java.util.function.Function;

/**
 * Everything that a version has besides its bytes, and what each {@link AttributePath} does with
 * it. Keep an attribute unless the path has a reason not to. The page {@code
 * docs/reference/attributes.md} is generated from this table, and gives the reasons.
 *
 * <p>A new component of {@link ObjectAttributes} does not compile until {@link AttributePath}
 * carries it, which takes a row here with a rule for every path.
 */
public enum Attribute {
    // CopyObject, cp, mv, restore, fork, transition, migrate, replicate, salvage
    VERSION_ID(RESET, RESET, RESET, RESET, RESET, KEPT, RESET, KEPT, RESET),
    MODIFIED(RESET, RESET, RESET, RESET, KEPT, KEPT, KEPT, KEPT, RESET),
    ETAG(KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, RESET),
    CHECKSUMS(KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, RESET),
    PARTS(KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, RESET),
    STORAGE_CLASS(RESET, RESET, KEPT, KEPT, KEPT, RESET, KEPT, KEPT, KEPT),
    HEADERS(KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT),
    REDIRECT(RESET, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT),
    USER_METADATA(KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT),
    TAGS(KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT),
    RETENTION(RESET, RESET, RESET, RESET, RESET, KEPT, KEPT, KEPT, RESET),
    EVENT_HOLD(RESET, RESET, RESET, RESET, RESET, KEPT, REJECTED, REJECTED, RESET),
    LEGAL_HOLD(RESET, RESET, RESET, RESET, RESET, KEPT, KEPT, KEPT, RESET),
    OWNER(RESET, RESET, RESET, KEPT, RESET, KEPT, RESET, RESET, RESET),
    GRANTS(RESET, RESET, KEPT, RESET, RESET, KEPT, RESET, KEPT, RESET),
    KMS_KEY(RESET, RESET, KEPT, KEPT, KEPT, KEPT, RESET, RESET, RESET),
    CUSTOMER_KEY(RESET, REJECTED, REJECTED, KEPT, KEPT, KEPT, REJECTED, REJECTED, RESET),
    ANNOTATIONS(KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, RESET);

    @SuppressWarnings("ImmutableEnumChecker") // The function captures only constants.
    private final Function<AttributePath, AttributeRule> rules;

    Attribute(
            AttributeRule copyObject,
            AttributeRule cp,
            AttributeRule mv,
            AttributeRule restore,
            AttributeRule fork,
            AttributeRule transition,
            AttributeRule migrate,
            AttributeRule replicate,
            AttributeRule salvage) {
        rules =
                path ->
                        switch (path) {
                            case COPY_OBJECT -> copyObject;
                            case CP -> cp;
                            case MV -> mv;
                            case RESTORE -> restore;
                            case FORK -> fork;
                            case TRANSITION -> transition;
                            case MIGRATE -> migrate;
                            case REPLICATE -> replicate;
                            case SALVAGE -> salvage;
                        };
    }

    AttributeRule ruleOn(AttributePath path) {
        return rules.apply(path);
    }

    /** Returns the name in messages and documentation, such as "legal hold". */
    public String label() {
        return name().toLowerCase(Locale.ROOT)
                .replace('_', ' ')
                .replace("kms", "KMS")
                .replace("etag", "ETag");
    }
}

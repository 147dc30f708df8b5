package io.cyxcloud.placement.identity.core;

import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityCommand.DeleteAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.DeleteEntity;
import io.cyxcloud.events.identity.IdentityCommand.DeleteUser;
import io.cyxcloud.events.identity.IdentityCommand.RewrapSecret;
import io.cyxcloud.events.identity.IdentityCommand.SetAccessKeyStatus;
import io.cyxcloud.events.identity.IdentityCommand.SetAttachment;
import io.cyxcloud.events.identity.IdentityCommand.SetInlinePolicy;
import io.cyxcloud.events.identity.IdentityCommand.SetMembership;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityLimits;
import io.cyxcloud.events.identity.IdentityRejection;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.IdentityReply.IdentityRejected;
import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import io.cyxcloud.placement.runtime.core.Decision;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The size limit of {@code cyx.identity-events}, which is never truncated. Immutable.
 *
 * <p>A full topic still accepts commands that remove or disable something, so access can always be
 * revoked. Each uses up a part of the state that cannot be added again, which bounds their number.
 *
 * @param usedBytes an estimate that does not depend on the encoding, so that every release rejects
 *     the same commands in a replay
 */
public record EventBudget(long usedBytes, long sizeBytesMax) {
    public static final EventBudget INITIAL = new EventBudget(0, IdentityLimits.EVENTS_BYTES_MAX);

    /** Covers a record's names, encrypted secret, headers, batch and transaction marker. */
    private static final int EVENT_BYTES = 1_024;

    private static final String ADVICE = "raise it with 'cyxcloud user log-limit SIZE'";

    /** Returns the decision, or a rejection if its events do not fit. */
    public Decision<IdentityEvent, IdentityReply> guard(
            IdentityCommand command, Decision<IdentityEvent, IdentityReply> decision) {
        long afterBytes = plus(decision.events()).usedBytes;
        // Destroying a master key version must not wait for a higher limit.
        boolean fits =
                (command instanceof RewrapSecret ? afterBytes / 2 : afterBytes) <= sizeBytesMax;
        return fits || decision.events().isEmpty() || isRemoval(command)
                ? decision
                : Decision.reply(
                        new IdentityRejected(
                                IdentityRejection.LIMIT_EXCEEDED,
                                "the log of IAM changes has reached its limit of %d MiB; %s"
                                        .formatted(sizeBytesMax >> 20, ADVICE)));
    }

    /** Returns the budget after these events. */
    public EventBudget plus(List<IdentityEvent> events) {
        return new EventBudget(
                usedBytes + events.stream().mapToLong(EventBudget::sizeBytes).sum(), sizeBytesMax);
    }

    /** Returns an alert once three quarters are used. */
    public Optional<Alert> alert() {
        return usedBytes <= sizeBytesMax / 4 * 3
                ? Optional.empty()
                : Optional.of(
                        new Alert(
                                AlertKind.IDENTITY_LOG_FULL,
                                false,
                                "the log of IAM changes uses %d of %d MiB. At the limit, only removals are accepted; %s"
                                        .formatted(usedBytes >> 20, sizeBytesMax >> 20, ADVICE)));
    }

    private static boolean isRemoval(IdentityCommand command) {
        return switch (command) {
            case DeleteUser _, DeleteAccessKey _, DeleteEntity _ -> true;
            case SetAccessKeyStatus set -> set.status() != AccessKeyStatus.ACTIVE;
            case SetInlinePolicy set -> set.document() == null;
            case SetAttachment set -> !set.attached();
            case SetMembership set -> !set.member();
            default -> false;
        };
    }

    private static long sizeBytes(IdentityEvent event) {
        if (event instanceof IdentityEvent.AccessKeyCreated created) {
            return (long) EVENT_BYTES
                    + created.limits().policy().getBytes(StandardCharsets.UTF_8).length;
        }
        if (!(event instanceof IdentityEvent.EntityChanged changed)) {
            return EVENT_BYTES;
        }
        EntityRow row = changed.row();
        List<String> texts = new ArrayList<>(List.of(row.description(), row.document()));
        row.inline().forEach(policy -> texts.addAll(List.of(policy.name(), policy.document())));
        texts.addAll(row.attached());
        texts.addAll(row.groups());
        texts.add(row.labels().path().substring(1));
        row.labels().tags().forEach((key, value) -> texts.addAll(List.of(key, value)));
        return EVENT_BYTES
                + texts.stream()
                        .mapToLong(text -> text.getBytes(StandardCharsets.UTF_8).length)
                        .sum();
    }
}

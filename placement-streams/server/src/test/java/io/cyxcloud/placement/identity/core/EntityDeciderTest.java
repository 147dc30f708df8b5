package io.cyxcloud.placement.identity.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityLabels;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityCommand.ChangeLabels;
import io.cyxcloud.events.identity.IdentityCommand.CreateEntity;
import io.cyxcloud.events.identity.IdentityCommand.DeleteEntity;
import io.cyxcloud.events.identity.IdentityCommand.ReplaceDocument;
import io.cyxcloud.events.identity.IdentityCommand.SetAttachment;
import io.cyxcloud.events.identity.IdentityCommand.SetInlinePolicy;
import io.cyxcloud.events.identity.IdentityCommand.SetMembership;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityEvent.EntityChanged;
import io.cyxcloud.events.identity.IdentityEvent.EntityDeleted;
import io.cyxcloud.events.identity.IdentityLimits;
import io.cyxcloud.events.identity.IdentityRejection;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.IdentityReply.EntityDone;
import io.cyxcloud.events.identity.IdentityReply.IdentityRejected;
import io.cyxcloud.events.identity.InlinePolicy;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EntityDeciderTest {
    private static final String ID = "ab".repeat(32);
    private static final Entity ALICE = Entity.user("alice");
    private static final Entity STAFF = Entity.group("staff");
    private static final Entity READERS = Entity.policy("readers");

    private @Nullable EntityRow row;
    private @Nullable IdentityReply previousReply;
    private boolean targetExists = true;
    private int count;
    private boolean isUsed;
    private List<IdentityEvent> events = List.of();

    private IdentityReply when(IdentityCommand.ForEntity command) {
        Decision<IdentityEvent, IdentityReply> decision =
                EntityDecider.decide(
                        new EntityState(previousReply, row, targetExists, count, isUsed), command);
        events = decision.events();
        for (IdentityEvent event : events) {
            row = event instanceof EntityChanged changed ? changed.row() : null;
        }
        return decision.reply();
    }

    private void assertAccepted(IdentityCommand.ForEntity command) {
        assertThat(when(command)).isEqualTo(new EntityDone(command.entity()));
        assertThat(events).hasSize(1);
    }

    private void assertRejected(IdentityRejection reason, IdentityCommand.ForEntity command) {
        assertThat(when(command))
                .isInstanceOfSatisfying(
                        IdentityRejected.class, r -> assertThat(r.reason()).isEqualTo(reason));
        assertThat(events).isEmpty();
    }

    private static CreateEntity create(Entity entity, String document) {
        return new CreateEntity(Given.command(1), entity, ID, "of the test", document, 100);
    }

    private static SetInlinePolicy inline(Entity entity, String name, @Nullable String document) {
        return new SetInlinePolicy(Given.command(2), entity, name, document, 200);
    }

    private static SetAttachment attach(String policy, boolean attached) {
        return new SetAttachment(Given.command(3), ALICE, policy, attached, 300);
    }

    private static SetMembership join(String group, boolean member) {
        return new SetMembership(Given.command(4), "alice", group, member, 400);
    }

    private void givenAlice() {
        row = EntityRow.of(ALICE, ID, "", "", 50);
    }

    @Test
    void createsGroupOnceAndDeletesItOnlyWhenUnused() {
        assertAccepted(create(STAFF, ""));
        assertThat(events)
                .containsExactly(
                        new EntityChanged(
                                Given.command(1),
                                EntityRow.of(STAFF, ID, "of the test", "", 100),
                                100));
        assertRejected(IdentityRejection.ENTITY_ALREADY_EXISTS, create(STAFF, ""));
        assertAccepted(inline(STAFF, "p", "{}"));
        DeleteEntity delete = new DeleteEntity(Given.command(5), STAFF, 500);
        assertRejected(IdentityRejection.DELETE_CONFLICT, delete);
        assertAccepted(inline(STAFF, "p", null));
        isUsed = true;
        assertRejected(IdentityRejection.DELETE_CONFLICT, delete);
        isUsed = false;
        assertAccepted(delete);
        assertThat(events).containsExactly(new EntityDeleted(Given.command(5), STAFF, 500));
        assertRejected(IdentityRejection.NO_SUCH_ENTITY, delete);
    }

    @Test
    void retryGetsOriginalReply() {
        previousReply = when(create(STAFF, ""));
        row = null;
        assertThat(when(create(STAFF, ""))).isEqualTo(previousReply);
        assertThat(events).isEmpty();
    }

    @Test
    void createValidatesInputAndEnforcesLimits() {
        for (String name : List.of("", "a b", "a/b", "x".repeat(129))) {
            assertRejected(IdentityRejection.INVALID_INPUT, create(Entity.group(name), ""));
        }
        assertRejected(IdentityRejection.INVALID_INPUT, create(ALICE, ""));
        assertRejected(IdentityRejection.INVALID_INPUT, create(STAFF, "{}"));
        assertRejected(IdentityRejection.INVALID_INPUT, create(READERS, ""));
        assertRejected(IdentityRejection.INVALID_INPUT, create(READERS, "x".repeat(20_481)));
        for (EntityKind kind : List.of(EntityKind.GROUP, EntityKind.ROLE, EntityKind.POLICY)) {
            count = kind.countMax();
            String document = kind.documentCharsMax() == 0 ? "" : "{}";
            assertRejected(
                    IdentityRejection.LIMIT_EXCEEDED, create(new Entity(kind, "n"), document));
        }
    }

    @Test
    void tagsDoNotChangeTheStatus() {
        givenAlice();
        assertAccepted(
                new ChangeLabels(Given.command(6), ALICE, null, Map.of(), List.of(), 6, true));
        assertAccepted(
                new ChangeLabels(
                        Given.command(7), ALICE, null, Map.of("a", "b"), List.of(), 7, null));
        assertThat(row)
                .extracting(EntityRow::labels)
                .isEqualTo(new EntityLabels("/", Map.of("a", "b"), true));
    }

    @Test
    void replacingDocumentIncrementsVersion() {
        assertAccepted(create(READERS, "{}"));
        assertAccepted(new ReplaceDocument(Given.command(6), READERS, "{ }", 600, "source"));
        assertThat(row)
                .isEqualTo(
                        new EntityRow(
                                READERS,
                                ID,
                                "of the test",
                                "{ }",
                                2,
                                100,
                                600,
                                List.of(),
                                List.of(),
                                List.of(),
                                EntityLabels.NONE,
                                3_600,
                                "source"));
        assertRejected(
                IdentityRejection.INVALID_INPUT,
                new ReplaceDocument(
                        Given.command(7),
                        READERS,
                        "{}",
                        700,
                        "x".repeat(EntityKind.POLICY.documentCharsMax())));
        givenAlice();
        assertRejected(
                IdentityRejection.INVALID_INPUT,
                new ReplaceDocument(Given.command(6), ALICE, "{}", 600, ""));
    }

    @Test
    void limitsTotalSizeOfInlinePolicies() {
        assertRejected(IdentityRejection.NO_SUCH_ENTITY, inline(ALICE, "b", "{}"));
        givenAlice();
        assertAccepted(inline(ALICE, "b", "x".repeat(1_000)));
        assertAccepted(inline(ALICE, "a", "y".repeat(1_048)));
        assertRejected(IdentityRejection.LIMIT_EXCEEDED, inline(ALICE, "b", "x".repeat(1_001)));
        assertAccepted(inline(ALICE, "b", "x"));
        assertThat(row)
                .satisfies(r ->
                        assertThat(r.inline())
                                .containsExactly(
                                        new InlinePolicy("a", "y".repeat(1_048)),
                                        new InlinePolicy("b", "x")));
        assertRejected(IdentityRejection.NO_SUCH_ENTITY, inline(ALICE, "c", null));
        assertRejected(IdentityRejection.INVALID_INPUT, inline(ALICE, "a b", "{}"));
    }

    @Test
    void deletesRowOfUserWithoutPoliciesOrGroups() {
        givenAlice();
        assertAccepted(attach("readers", true));
        assertAccepted(join("staff", true));
        assertAccepted(attach("readers", false));
        assertAccepted(join("staff", false));
        assertThat(events).containsExactly(new EntityDeleted(Given.command(4), ALICE, 400));
    }

    @Test
    void attachAndJoinRequireExistingTargetAndEnforceLimits() {
        givenAlice();
        targetExists = false;
        assertRejected(IdentityRejection.NO_SUCH_ENTITY, attach("readers", true));
        assertRejected(IdentityRejection.NO_SUCH_ENTITY, join("staff", true));
        targetExists = true;
        assertRejected(IdentityRejection.NO_SUCH_ENTITY, attach("readers", false));
        assertRejected(IdentityRejection.NO_SUCH_ENTITY, join("staff", false));
        for (int i = 0; i < IdentityLimits.ATTACHED_MAX; i++) {
            assertAccepted(attach("p" + i, true));
            assertAccepted(join("g" + i, true));
        }
        assertRejected(IdentityRejection.LIMIT_EXCEEDED, attach("more", true));
        assertRejected(IdentityRejection.LIMIT_EXCEEDED, join("more", true));
        assertAccepted(attach("p3", true)); // Repeating an attachment or membership is idempotent.
        assertAccepted(join("g3", true));
    }

    @Test
    void aTagIsDecidedWithoutTheJdksUnicodeTables() {
        String unassigned = Character.toString(0x50000);
        assertThat(new EntityLabels("/", Map.of(unassigned, "a _.:/=+@-"), false).problem())
                .isEmpty();
        assertThat(new EntityLabels("/", Map.of("*", ""), false).problem()).isPresent();
    }
}

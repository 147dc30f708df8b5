package io.cyxcloud.placement.core.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.IdentityCommand;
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
import io.cyxcloud.events.identity.InlinePolicy;
import io.cyxcloud.events.query.IdentityRejection;
import io.cyxcloud.events.query.IdentityReply;
import io.cyxcloud.events.query.IdentityReply.EntityDone;
import io.cyxcloud.events.query.IdentityReply.IdentityRejected;
import io.cyxcloud.events.state.EntityRow;
import io.cyxcloud.placement.core.Decision;
import io.cyxcloud.placement.core.object.Given;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EntityDeciderTest {
    private static final String ID = "ab".repeat(32);
    private static final Entity ALICE = Entity.user("alice");
    private static final Entity STAFF = Entity.group("staff");
    private static final Entity READERS = Entity.policy("readers");

    private @Nullable EntityRow row;
    private @Nullable IdentityReply decided;
    private boolean otherIsThere = true;
    private int count;
    private boolean isUsed;
    private List<IdentityEvent> events = List.of();

    private IdentityReply when(IdentityCommand.OfEntity command) {
        Decision<IdentityEvent, IdentityReply> decision =
                EntityDecider.decide(
                        new EntityState(decided, row, otherIsThere, count, isUsed), command);
        events = decision.events();
        for (IdentityEvent event : events) {
            row = event instanceof EntityChanged changed ? changed.row() : null;
        }
        return decision.reply();
    }

    private void done(IdentityCommand.OfEntity command) {
        assertThat(when(command)).isEqualTo(new EntityDone(command.entity()));
        assertThat(events).hasSize(1);
    }

    private void rejected(IdentityRejection reason, IdentityCommand.OfEntity command) {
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
    void aGroupIsCreatedOnceAndDeletedWhenNothingDependsOnIt() {
        done(create(STAFF, ""));
        assertThat(events)
                .containsExactly(
                        new EntityChanged(
                                Given.command(1),
                                EntityRow.of(STAFF, ID, "of the test", "", 100),
                                100));
        rejected(IdentityRejection.ENTITY_ALREADY_EXISTS, create(STAFF, ""));
        done(inline(STAFF, "p", "{}"));
        DeleteEntity delete = new DeleteEntity(Given.command(5), STAFF, 500);
        rejected(IdentityRejection.DELETE_CONFLICT, delete);
        done(inline(STAFF, "p", null));
        isUsed = true;
        rejected(IdentityRejection.DELETE_CONFLICT, delete);
        isUsed = false;
        done(delete);
        assertThat(events).containsExactly(new EntityDeleted(Given.command(5), STAFF, 500));
        rejected(IdentityRejection.NO_SUCH_ENTITY, delete);
    }

    @Test
    void aRetryIsAnsweredAsItsFirstWas() {
        decided = when(create(STAFF, ""));
        row = null;
        assertThat(when(create(STAFF, ""))).isEqualTo(decided);
        assertThat(events).isEmpty();
    }

    @Test
    void whatIsCreatedHasAFormAndALimit() {
        for (String name : List.of("", "a b", "a/b", "x".repeat(129))) {
            rejected(IdentityRejection.INVALID_INPUT, create(Entity.group(name), ""));
        }
        rejected(IdentityRejection.INVALID_INPUT, create(ALICE, ""));
        rejected(IdentityRejection.INVALID_INPUT, create(STAFF, "{}"));
        rejected(IdentityRejection.INVALID_INPUT, create(READERS, ""));
        rejected(IdentityRejection.INVALID_INPUT, create(READERS, "x".repeat(6_145)));
        for (EntityKind kind : List.of(EntityKind.GROUP, EntityKind.ROLE, EntityKind.POLICY)) {
            count = kind.countMax();
            String document = kind.documentCharsMax() == 0 ? "" : "{}";
            rejected(IdentityRejection.LIMIT_EXCEEDED, create(new Entity(kind, "n"), document));
        }
    }

    @Test
    void aDocumentIsReplacedAndCounted() {
        done(create(READERS, "{}"));
        done(new ReplaceDocument(Given.command(6), READERS, "{ }", 600));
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
                                List.of()));
        givenAlice();
        rejected(
                IdentityRejection.INVALID_INPUT,
                new ReplaceDocument(Given.command(6), ALICE, "{}", 600));
    }

    @Test
    void allPoliciesOfAUserTogetherAreLimited() {
        rejected(IdentityRejection.NO_SUCH_ENTITY, inline(ALICE, "b", "{}"));
        givenAlice();
        done(inline(ALICE, "b", "x".repeat(1_000)));
        done(inline(ALICE, "a", "y".repeat(1_048)));
        rejected(IdentityRejection.LIMIT_EXCEEDED, inline(ALICE, "b", "x".repeat(1_001)));
        done(inline(ALICE, "b", "x"));
        assertThat(row)
                .satisfies(r ->
                        assertThat(r.inline())
                                .containsExactly(
                                        new InlinePolicy("a", "y".repeat(1_048)),
                                        new InlinePolicy("b", "x")));
        rejected(IdentityRejection.NO_SUCH_ENTITY, inline(ALICE, "c", null));
        rejected(IdentityRejection.INVALID_INPUT, inline(ALICE, "a b", "{}"));
    }

    @Test
    void aUserWithNothingLeftHasNoRow() {
        givenAlice();
        done(attach("readers", true));
        done(join("staff", true));
        done(attach("readers", false));
        done(join("staff", false));
        assertThat(events).containsExactly(new EntityDeleted(Given.command(4), ALICE, 400));
    }

    @Test
    void whatIsAttachedOrJoinedMustBeThereAndIsLimited() {
        givenAlice();
        otherIsThere = false;
        rejected(IdentityRejection.NO_SUCH_ENTITY, attach("readers", true));
        rejected(IdentityRejection.NO_SUCH_ENTITY, join("staff", true));
        otherIsThere = true;
        rejected(IdentityRejection.NO_SUCH_ENTITY, attach("readers", false));
        rejected(IdentityRejection.NO_SUCH_ENTITY, join("staff", false));
        for (int i = 0; i < IdentityLimits.ATTACHED_MAX; i++) {
            done(attach("p" + i, true));
            done(join("g" + i, true));
        }
        rejected(IdentityRejection.LIMIT_EXCEEDED, attach("more", true));
        rejected(IdentityRejection.LIMIT_EXCEEDED, join("more", true));
        done(attach("p3", true)); // Repeating an attachment or membership is idempotent.
        done(join("g3", true));
    }
}

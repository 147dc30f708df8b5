package io.cyxcloud.infra.command;

import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.query.IdentityReply.EntityDone;
import io.cyxcloud.events.query.IdentityReply.IdentityDone;
import io.cyxcloud.events.query.IdentityReply.IdentityRejected;
import io.cyxcloud.events.state.UserRow;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.infra.OperatorException;
import io.cyxcloud.infra.roles.UserRegistry;
import io.cyxcloud.placement.client.MetadataUnavailableException;
import java.io.IOException;
import java.util.UUID;
import picocli.CommandLine.Mixin;

/**
 * Options and shared logic for user commands: connects to metadata and turns rejections into errors.
 */
final class UserOptions {
    /**
 * An operation on the user registry.
 */
    interface Work<T> {
        T in(UserRegistry registry) throws IOException;
    }

    @Mixin private BrokerOptions broker = new BrokerOptions();

    <T> T inRegistry(Work<T> work) throws InterruptedException, IOException {
        try (UserRegistry registry = UserRegistry.connect(broker.awaitedCluster("user"))) {
            return work.in(registry);
        } catch (MetadataUnavailableException e) {
            throw new OperatorException(
                    "metadata is unavailable (" + e.getMessage() + "); run 'cyxcloud user list' or 'cyxcloud user key list' later to check whether the change was applied",
                    e);
        }
    }

    /**
 * Executes a command and returns the updated user.
 * @throws OperatorException if the command is rejected
 */
    UserRow done(IdentityCommand.OfUser command) throws InterruptedException, IOException {
        return inRegistry(registry -> done(registry, command));
    }

    static UserRow done(UserRegistry registry, IdentityCommand.OfUser command) {
        return switch (registry.execute(command)) {
            case IdentityDone done -> done.user();
            case IdentityRejected rejected ->
                    throw new OperatorException(UserReport.explain(rejected));
            case EntityDone other -> throw new IllegalStateException("unexpected outcome " + other + " for " + command);
        };
    }

    /**
 * Executes a command that changes a policy or group.
 * @throws OperatorException if the command is rejected
 */
    void change(IdentityCommand.OfEntity command) throws InterruptedException, IOException {
        if (inRegistry(registry -> registry.execute(command)) instanceof IdentityRejected no) {
            throw new OperatorException(UserReport.explain(no));
        }
    }

    static CommandId commandId() {
        return new CommandId(UUID.randomUUID());
    }
}

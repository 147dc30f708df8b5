package io.cyxcloud.admin.api;

import static io.cyxcloud.admin.Accounts.allow;
import static io.cyxcloud.admin.Accounts.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.identity.BuiltInPolicy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CallerTest {
    @ParameterizedTest
    @ValueSource(strings = {"admin:ListEvents", "admin:ListPurges", "admin:SetNotificationTarget"})
    void theKeysOfAllAccountsNeedTheRightToAllAccounts(String action) {
        assertThat(member(allow(action)).isAllowed(action, "*")).isFalse();
        assertThat(member(allow(action), allow("admin:AccessAllAccounts")).isAllowed(action, "*"))
                .isTrue();
        for (BuiltInPolicy.Level level : BuiltInPolicy.Level.values()) {
            assertThat(member(level.text() + ":photos").isAllowed(action, "*")).isFalse();
            assertThat(member(level.text()).isAllowed(action, "*"))
                    .isEqualTo(level == BuiltInPolicy.Level.ADMINISTRATOR);
        }
    }
}

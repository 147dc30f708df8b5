package io.cyxcloud.admin.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.identity.IdentityRejection;
import io.cyxcloud.events.identity.IdentityReply;
import java.util.List;
import org.junit.jupiter.api.Test;

class PolicyRoutesTest {
    @Test
    void everyTemplateIsValidOnlyForItsKind() {
        for (boolean forBucket : List.of(true, false)) {
            assertThat(
                            PolicyTemplates.of(new PolicyApi.TemplateQuery(forBucket, "photos"))
                                    .templates())
                    .isNotEmpty()
                    .allSatisfy(template -> {
                        assertThat(
                                        PolicyRoutes.validate(
                                                        new PolicyApi.Draft(
                                                                template.document(),
                                                                forBucket ? "photos" : null))
                                                .problem())
                                .isNull();
                        assertThat(
                                        PolicyRoutes.validate(
                                                        new PolicyApi.Draft(
                                                                template.document(),
                                                                forBucket ? null : "photos"))
                                                .problem())
                                .isNotNull();
                    });
        }
    }

    @Test
    void explainsEveryRejectionInOneLine() {
        for (IdentityRejection reason : IdentityRejection.values()) {
            assertThat(
                            Identities.explain(
                                            new IdentityReply.IdentityRejected(
                                                    reason, "alice has 2 keys"))
                                    .getMessage())
                    .startsWith("alice has 2 keys")
                    .doesNotContain("\n");
        }
    }
}

package dev.concordat.verification.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.SharedServers;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

/** Runs the TCC cases under the JPA transaction manager, on connections with auto-commit off. */
@Tag("slow")
class JpaTccIT extends TccCases {

    JpaTccIT() {
        super(
                SharedServers.shared().createDatabase("jpa_tcc"),
                "jpa-seats",
                Map.of(
                        "spring.autoconfigure.exclude",
                        Applications.excluded(name -> name.contains("HibernateJpa") || name.contains(".jdbc.auto")),
                        "spring.datasource.hikari.auto-commit",
                        "false"));
    }

    @Test
    void usesTheJpaManager() {
        assertThat(service.getBean(PlatformTransactionManager.class)).isInstanceOf(JpaTransactionManager.class);
    }
}

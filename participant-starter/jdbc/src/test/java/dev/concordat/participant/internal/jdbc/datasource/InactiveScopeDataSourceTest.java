package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.branch.SlotAllocator;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.mock.env.MockEnvironment;

/** Tests a DataSource whose scope is inactive at startup. No conclusion is drawn without its database. */
class InactiveScopeDataSourceTest {

    private static final BranchKey KEY = new BranchKey(TransactionId.of(0, new byte[10]), new BranchId("1"));

    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    private final Databases databases = new Databases();
    private final DataSourceRegistry dataSources = new DataSourceRegistry(
            databases,
            (phaseTwo, connections) -> {
                throw new AssertionError("nothing takes part");
            },
            (started, abortStartup) -> {},
            completed -> {},
            new DataSourceRegistry.Settings(
                    1,
                    Duration.ofSeconds(1),
                    new SlotAllocator(new SlotAllocator.Limits(0, Duration.ZERO, Duration.ZERO, 50)),
                    Duration.ZERO));

    @BeforeEach
    void start() {
        BeanDefinition perSession = BeanDefinitionBuilder.genericBeanDefinition(DriverManagerDataSource.class)
                .setScope("session")
                .getBeanDefinition();
        beans.registerBeanDefinition("scopedTarget.tenant", perSession);
        new DataSourceVerifier(beans, Exclusions.of(new MockEnvironment()), dataSources).afterSingletonsInstantiated();
    }

    @Test
    void commitIsRetriedUntilTheDatabaseCanBeChecked() {
        assertThat(databases.resource().commit(KEY).result()).isEqualTo(CommitResult.RETRY);
        assertThatThrownBy(() -> databases.resource().vote(KEY)).isInstanceOf(IllegalStateException.class);
        dataSources.register("tenant", new DriverManagerDataSource(), DataSourceRole.ENLISTED_BY_TARGET);
        assertThat(databases.resource().commit(KEY).result())
                .as("a proxy is no database")
                .isEqualTo(CommitResult.RETRY);

        dataSources.register("tenant", new DriverManagerDataSource(), DataSourceRole.EXCLUDED);
        assertThat(databases.resource().commit(KEY).result()).isEqualTo(CommitResult.HAZARD);
    }

    @Test
    void abortDoesNotWaitForTheDatabase() {
        assertThat(databases.resource().rollback(KEY).result()).isEqualTo(AbortResult.DONE);
    }
}

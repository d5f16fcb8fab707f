package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Tests that every DataSource that can participate has been created by the end of startup. */
@ExtendWith(OutputCaptureExtension.class)
class DataSourceVerifierTest {

    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    private final DataSourceRegistry dataSources = mock();
    private final List<String> created = new ArrayList<>();

    private void register(String name, String scope) {
        RootBeanDefinition definition = new RootBeanDefinition(DataSource.class, () -> {
            created.add(name);
            return new DriverManagerDataSource();
        });
        definition.setScope(scope);
        definition.setLazyInit(true);
        beans.registerBeanDefinition(name, definition);
    }

    private void examine(@Nullable String only, String... excluded) {
        new DataSourceVerifier(beans, new Exclusions(only, Set.of(excluded)), dataSources)
                .afterSingletonsInstantiated();
    }

    @Test
    void createsLazyDataSourcesExceptExcludedOnesAndPrototypes() {
        register("orders", BeanDefinition.SCOPE_SINGLETON);
        register("reports", BeanDefinition.SCOPE_SINGLETON);
        register("each time", BeanDefinition.SCOPE_PROTOTYPE);

        examine(null, "reports");

        assertThat(created).containsExactly("orders");
        verify(dataSources).verify();
    }

    @Test
    void dataSourceOfAnInactiveScopeIsExpectedByItsProxyName(CapturedOutput output) {
        register("scopedTarget.tenant", "session");

        examine(null);

        verify(dataSources).expect("tenant");
        assertThat(output).contains("Could not create a DataSource at startup", "bean=scopedTarget.tenant");
    }

    @Test
    void warnsAboutAnExclusionThatMatchesNothing(CapturedOutput output) {
        register("reports", BeanDefinition.SCOPE_SINGLETON);

        examine(null, "reports", "report");

        assertThat(output).contains("bean=report").doesNotContain("bean=reports");
    }

    @Test
    void configuredBeanMustBeADataSource() {
        beans.registerSingleton("orders", "a text");

        assertThatThrownBy(() -> examine("orders"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessage("There is no DataSource bean 'orders'.");
        assertThatThrownBy(() -> examine("nowhere")).isInstanceOf(InvalidSettingException.class);
    }

    @Test
    void createsOnlyTheConfiguredDataSource() {
        register("orders", BeanDefinition.SCOPE_SINGLETON);
        register("others", BeanDefinition.SCOPE_SINGLETON);

        examine("orders");

        assertThat(created).containsExactly("orders");
    }
}

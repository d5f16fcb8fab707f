package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.jdbc.connection.BranchEnlistment;
import dev.concordat.participant.internal.jdbc.connection.DataSourceDecorator;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.embedded.RefusingDataSource;
import dev.concordat.verification.support.ClosedPort;
import java.util.Set;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.core.Ordered;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Tests how a DataSource bean is wrapped, and that it is registered before it is exposed. */
class EnlistingPostProcessorTest {

    private final StaticListableBeanFactory beans = new StaticListableBeanFactory();
    private final DataSourceRegistry dataSources = mock();
    private final DataSourceDecorator decorator = mock();
    private final EnlistmentStatus enlistmentStatus = new EnlistmentStatus(beans);
    private final EnlistingPostProcessor processor = new EnlistingPostProcessor(
            beans,
            new Exclusions(null, Set.of("reports")),
            () -> dataSources,
            new BranchEnlistment(mock(), mock(), mock(), mock(), IndependentPackages.DEFAULTS).decorateWith(decorator),
            enlistmentStatus);
    private final DataSource server =
            new DriverManagerDataSource("jdbc:postgresql://" + ClosedPort.ADDRESS + "/nowhere");

    private Object postProcess(DataSource created, String name) {
        return processor.postProcessAfterInitialization(created, name);
    }

    @Test
    void participatingDataSourceIsRegisteredBeforeItIsExposed() {
        assertThat(TypedDataSource.untyped((DataSource) postProcess(server, "orders")))
                .isInstanceOf(EnlistingDataSource.class);

        verify(dataSources).register("orders", server, DataSourceRole.PARTICIPATING);
        enlistmentStatus.markExcluded("reports");
        assertThat(enlistmentStatus.hasNoParticipatingDatabase()).isFalse();
    }

    @Test
    void excludedDataSourceIsRegisteredAndDecorated() {
        DataSource decorated = new DelegatingDataSource(server);
        when(decorator.wrapExcluded("the DataSource 'reports' is excluded", server))
                .thenReturn(decorated);

        assertThat(postProcess(server, "reports")).isSameAs(decorated);

        verify(dataSources).register("reports", server, DataSourceRole.EXCLUDED);
        assertThat(enlistmentStatus.hasNoParticipatingDatabase()).isTrue();
    }

    @Test
    void excludedDataSourceThatCannotBeSubclassedStillWorks() {
        assertThat(postProcess(new PrivateConstructor(), "reports")).isInstanceOf(PrivateConstructor.class);
        assertThat(((FinalMethod) postProcess(new FinalMethod(server), "reports")).target())
                .isSameAs(server);
        verifyNoInteractions(decorator);
    }

    private static class PrivateConstructor extends DelegatingDataSource {}

    static class FinalMethod extends DelegatingDataSource {
        private final DataSource target;

        FinalMethod(DataSource target) {
            this.target = target;
        }

        public final DataSource target() {
            return target;
        }
    }

    @Test
    void embeddedDataSourceRefusesWorkAndIsNotUsedInPhaseTwo() {
        DataSource embedded = new DriverManagerDataSource("jdbc:h2:mem:post-processor", "sa", "");

        assertThat(TypedDataSource.untyped((DataSource) postProcess(embedded, "tests")))
                .isInstanceOf(RefusingDataSource.class);

        verifyNoInteractions(dataSources);
    }

    @Test
    void scopedTargetIsWrappedAndItsProxyIsNot() {
        beans.addBean("scopedTarget.tenant", server);
        DataSource proxy = new DelegatingDataSource();

        assertThat(postProcess(proxy, "tenant")).isSameAs(proxy);
        assertThat(TypedDataSource.untyped((DataSource) postProcess(server, "scopedTarget.tenant")))
                .isInstanceOf(EnlistingDataSource.class);

        verify(dataSources).register("tenant", proxy, DataSourceRole.ENLISTED_BY_TARGET);
        verify(dataSources).register("tenant", server, DataSourceRole.PARTICIPATING);
    }

    @Test
    void enlistingDataSourceIsNotWrappedAgain() {
        DataSource enlisting = new EnlistingDataSource(server, mock());
        DataSource refusing = new RefusingDataSource(server, "tests");

        assertThat(postProcess(enlisting, "orders")).isSameAs(enlisting);
        assertThat(postProcess(refusing, "tests")).isSameAs(refusing);

        verifyNoInteractions(dataSources);
    }

    /** The wrappers of other post-processors then end up inside the enlisting DataSource. */
    @Test
    void runsAfterAllOtherPostProcessors() {
        assertThat(processor.getOrder()).isEqualTo(Ordered.LOWEST_PRECEDENCE);
    }
}

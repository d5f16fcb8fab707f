package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;

import dev.concordat.participant.internal.jdbc.EnlistingDataSource;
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
    private final DataSourceRegistry arrivals = mock();
    private final EnlistmentStatus takingPart = new EnlistmentStatus(beans);
    private final EnlistingPostProcessor processor = new EnlistingPostProcessor(
            beans, new Exclusions(null, Set.of("reports")), () -> arrivals, mock(), takingPart);
    private final DataSource server =
            new DriverManagerDataSource("jdbc:postgresql://" + ClosedPort.ADDRESS + "/nowhere");

    private Object givenOut(DataSource made, String name) {
        return processor.postProcessAfterInitialization(made, name);
    }

    @Test
    void participatingDataSourceIsRegisteredBeforeItIsExposed() {
        assertThat(givenOut(server, "orders")).isInstanceOf(EnlistingDataSource.class);

        verify(arrivals).arrive("orders", server, DataSourceRole.TAKES_PART);
        takingPart.isLetOut("reports");
        assertThat(takingPart.isImpossible()).isFalse();
    }

    @Test
    void excludedDataSourceIsUnchanged() {
        assertThat(givenOut(server, "reports")).isSameAs(server);

        verify(arrivals).arrive("reports", server, DataSourceRole.EXCLUDED);
        assertThat(takingPart.isImpossible()).isTrue();
    }

    @Test
    void embeddedDataSourceRefusesWorkAndIsNotUsedInPhaseTwo() {
        DataSource embedded = new DriverManagerDataSource("jdbc:h2:mem:post-processor", "sa", "");

        assertThat(givenOut(embedded, "tests")).isInstanceOf(RefusingDataSource.class);

        verifyNoInteractions(arrivals);
    }

    @Test
    void scopedTargetIsWrappedAndItsProxyIsNot() {
        beans.addBean("scopedTarget.tenant", server);
        DataSource proxy = new DelegatingDataSource();

        assertThat(givenOut(proxy, "tenant")).isSameAs(proxy);
        assertThat(givenOut(server, "scopedTarget.tenant")).isInstanceOf(EnlistingDataSource.class);

        verify(arrivals).arrive("tenant", proxy, DataSourceRole.ENLISTED_BELOW);
        verify(arrivals).arrive("tenant", server, DataSourceRole.TAKES_PART);
    }

    @Test
    void enlistingDataSourceIsNotWrappedAgain() {
        DataSource enlisting = new EnlistingDataSource(server, mock());
        DataSource refusing = new RefusingDataSource(server, "tests");

        assertThat(givenOut(enlisting, "orders")).isSameAs(enlisting);
        assertThat(givenOut(refusing, "tests")).isSameAs(refusing);

        verifyNoInteractions(arrivals);
    }

    /** The wrappers of other post-processors then end up inside the enlisting DataSource. */
    @Test
    void runsAfterAllOtherPostProcessors() {
        assertThat(processor.getOrder()).isEqualTo(Ordered.LOWEST_PRECEDENCE);
    }
}

package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import dev.concordat.participant.internal.jdbc.embedded.RefusingDataSource;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Tests whether a service has any DataSource that could participate. */
@ExtendWith(OutputCaptureExtension.class)
class EnlistmentStatusTest {

    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    private final EnlistmentStatus enlistmentStatus = new EnlistmentStatus(beans);

    private static DataSource embedded() {
        return new DriverManagerDataSource("jdbc:h2:mem:taking-part", "sa", "");
    }

    @Test
    void participationIsPossibleWithoutAnyDatabase() {
        assertThat(enlistmentStatus.hasNoParticipatingDatabase()).isFalse();
    }

    @Test
    void participationIsImpossibleIfAllAreEmbeddedOrExcluded() {
        assertThat(enlistmentStatus.wrapEmbedded("tests", embedded())).isInstanceOf(RefusingDataSource.class);
        assertThat(enlistmentStatus.hasNoParticipatingDatabase()).isTrue();
        enlistmentStatus.markExcluded("reports");
        assertThat(enlistmentStatus.hasNoParticipatingDatabase()).isTrue();

        enlistmentStatus.markParticipating("orders");

        assertThat(enlistmentStatus.hasNoParticipatingDatabase()).isFalse();
    }

    @Test
    void participationIsImpossibleIfTheOnlyDataSourceIsExcluded() {
        enlistmentStatus.markExcluded("reports");

        assertThat(enlistmentStatus.hasNoParticipatingDatabase()).isTrue();
    }

    @Test
    void createsPendingDataSourcesToDetermineTheStatus() {
        enlistmentStatus.markExcluded("reports");
        beans.registerBeanDefinition("orders", new RootBeanDefinition(DataSource.class, () -> {
            enlistmentStatus.markParticipating("orders");
            return embedded();
        }));

        assertThat(enlistmentStatus.hasNoParticipatingDatabase()).isFalse();
    }

    @Test
    void embeddedDataSourceIsWarnedAboutOnce(CapturedOutput output) {
        enlistmentStatus.wrapEmbedded("tests", embedded());
        assertThat(output).contains("dataSource=tests");
        enlistmentStatus.wrapEmbedded("tests", embedded());

        assertThat(output.getAll().lines().filter(line -> line.contains("dataSource=tests")))
                .hasSize(1);
    }

    @Test
    void dataSourceIsEmbeddedOnlyIfAllTargetsAre() {
        assertThat(EnlistmentStatus.isEmbedded(List.of(embedded()))).isTrue();
        assertThat(EnlistmentStatus.isEmbedded(List.of())).isFalse();
        assertThat(EnlistmentStatus.isEmbedded(List.of(embedded(), mock()))).isFalse();
    }
}

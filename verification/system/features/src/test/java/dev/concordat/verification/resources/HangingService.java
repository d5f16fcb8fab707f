package dev.concordat.verification.resources;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.Enlister;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.tcc.Seats;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/**
 * A service with a prepared branch, a branch of an SPI resource and a TCC branch in each transaction. As a process it gets stuck in
 * three transactions: one committing, one aborting and one undecided.
 */
@Import(Seats.class)
class HangingService {

    public static void main(String[] arguments) {
        new SpringApplicationBuilder(Applications.Base.class, HangingService.class).run(arguments);
    }

    @Bean
    FileResource files(@Value("${files}") String directory, Enlister enlister) {
        return new FileResource(Path.of(directory), enlister) {
            @Override
            public CommitOutcome commit(BranchKey branch) {
                hangIfSelected(branch);
                return super.commit(branch);
            }

            @Override
            public RollbackOutcome rollback(BranchKey branch) {
                hangIfSelected(branch);
                return super.rollback(branch);
            }

            private void hangIfSelected(BranchKey branch) {
                if (Boolean.getBoolean(Seats.HANGS) && textOf(branch).startsWith("doomed")) {
                    Seats.hang();
                }
            }
        };
    }

    @Bean
    ApplicationRunner transactions(GlobalTransactionTemplate global, FileResource files, Seats seats) {
        Consumer<String> work = item -> {
            seats.write(item);
            files.add(item);
            seats.reserveSeat(item, 1);
        };
        Consumer<String> aborting = item -> assertThatThrownBy(() -> global.execute(transaction -> {
            work.accept(item);
            throw new IllegalStateException("planned");
        }));
        return arguments -> {
            if (!Boolean.getBoolean(Seats.HANGS)) {
                return;
            }
            // The first transaction of a process is slow, and may time out.
            aborting.accept("first");
            global.execute(transaction -> {
                work.accept("doomed commit");
                return true;
            });
            aborting.accept("doomed abort");
            // Only early prepare leaves a prepared branch of the undecided transaction.
            global.execute(GlobalTransactionOptions.DEFAULTS.withPrepare(Prepare.ON_RETURN), transaction -> {
                work.accept("doomed undecided");
                return seats.charge("doomed undecided", Duration.ZERO);
            });
        };
    }
}

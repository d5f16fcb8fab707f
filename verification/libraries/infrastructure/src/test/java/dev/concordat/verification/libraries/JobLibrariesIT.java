package dev.concordat.verification.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import java.time.Instant;
import java.util.Properties;
import java.util.UUID;
import org.jobrunr.configuration.JobRunr;
import org.jobrunr.scheduling.JobScheduler;
import org.jobrunr.server.BackgroundJobServerConfiguration;
import org.jobrunr.storage.sql.postgres.PostgresStorageProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quartz.Job;
import org.quartz.JobBuilder;
import org.quartz.TriggerBuilder;
import org.quartz.impl.jdbcjobstore.PostgreSQLDelegate;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.scheduling.quartz.SchedulerFactoryBean;
import org.springframework.transaction.PlatformTransactionManager;

/** Tests that an abort leaves no job, and that a library's workers may run a committed job and record its completion. */
@Tag("slow")
class JobLibrariesIT extends ShopFixture {

    @Test
    void quartzRunsOnlyCommittedJobs(@Autowired PlatformTransactionManager manager) throws Exception {
        Properties properties = new Properties();
        properties.setProperty("org.quartz.jobStore.driverDelegateClass", PostgreSQLDelegate.class.getName());
        SchedulerFactoryBean quartz = new SchedulerFactoryBean();
        quartz.setQuartzProperties(properties);
        quartz.setDataSource(dataSource);
        quartz.setTransactionManager(manager);
        quartz.setJobFactory((fired, scheduler) ->
                context -> notes.add(context.getJobDetail().getKey().getName()));
        quartz.afterPropertiesSet();
        try {
            String jobs = "select job_name from qrtz_job_details";
            assertParticipates(
                    jobs,
                    inLocalTransaction(id -> quartz.getScheduler()
                            .scheduleJob(
                                    JobBuilder.newJob(Job.class)
                                            .withIdentity(id)
                                            .build(),
                                    TriggerBuilder.newTrigger().build())));

            quartz.start();

            assertCompletes(jobs);
        } finally {
            quartz.destroy();
        }
    }

    @Test
    void dbSchedulerRunsOnlyCommittedTasks() {
        OneTimeTask<Void> task = Tasks.oneTime("note").execute((instance, context) -> notes.add(instance.getId()));
        // db-scheduler's Spring Boot starter adds the same proxy.
        Scheduler scheduler = Scheduler.create(new TransactionAwareDataSourceProxy(dataSource), task)
                .build();
        try {
            String jobs = "select task_instance from scheduled_tasks";
            assertParticipates(
                    jobs, inLocalTransaction(id -> scheduler.scheduleIfNotExists(task.instance(id), Instant.now())));

            scheduler.start();

            assertCompletes(jobs);
        } finally {
            scheduler.stop();
        }
    }

    @Test
    void jobRunrRunsOnlyCommittedJobs(@Autowired BeanFactory beans) {
        JobScheduler scheduler = JobRunr.configure()
                .useJobActivator(beans::getBean)
                .useStorageProvider(new PostgresStorageProvider(dataSource))
                .useBackgroundJobServer(
                        BackgroundJobServerConfiguration.usingStandardBackgroundJobServerConfiguration()
                                .andPollIntervalInSeconds(5),
                        false)
                .initialize()
                .getJobScheduler();
        try {
            String jobs = "select id from jobrunr_jobs where state <> 'SUCCEEDED'";
            assertParticipates(
                    jobs,
                    inLocalTransaction(id -> scheduler.<Notes>enqueue(UUID.fromString(id), bean -> bean.add(id))));

            JobRunr.getBackgroundJobServer().start();

            assertCompletes(jobs);
        } finally {
            JobRunr.destroy();
        }
    }

    @Test
    void modulithDeliversOnlyCommittedEvents(@Autowired ApplicationEventPublisher events) {
        String publications = "select serialized_event::json ->> 'id' from event_publication";

        assertParticipates(publications, inLocalTransaction(id -> events.publishEvent(new Notes.Requested(id))));

        assertCompletes(publications + " where completion_date is null");
    }

    private void assertCompletes(String openJobs) {
        await().atMost(LIMIT).untilAsserted(() -> assertThat(column(openJobs)).isEmpty());
        assertOnlyCommitted(NOTES);
    }
}

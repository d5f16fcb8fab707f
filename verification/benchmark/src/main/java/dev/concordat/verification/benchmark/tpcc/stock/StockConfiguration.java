package dev.concordat.verification.benchmark.tpcc.stock;

import org.springframework.boot.persistence.autoconfigure.EntityScan;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;

/** Loads this package's beans and entities in the process of its service. */
@Configuration(proxyBeanMethods = false)
@Profile("stock")
@EntityScan
@EnableJpaRepositories(considerNestedRepositories = true)
@Import(StockController.class)
public class StockConfiguration {}

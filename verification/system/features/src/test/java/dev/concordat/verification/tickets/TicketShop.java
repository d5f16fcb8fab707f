package dev.concordat.verification.tickets;

import dev.concordat.verification.tickets.sales.Ticket;
import org.springframework.boot.persistence.autoconfigure.EntityScan;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;

/** The ticket shop. Its sales use the persistence unit that Spring Boot configures. */
@Configuration(proxyBeanMethods = false)
@ComponentScan
@EntityScan(basePackageClasses = Ticket.class)
@EnableJpaRepositories(basePackageClasses = Ticket.class)
public class TicketShop {}

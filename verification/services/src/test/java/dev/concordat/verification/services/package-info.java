/** Runs generated plans on generated services, and checks that the starter is atomic, transparent and clean. */
package dev.concordat.verification.services;

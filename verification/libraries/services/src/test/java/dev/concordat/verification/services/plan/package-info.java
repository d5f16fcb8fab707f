/** Generates, selects and shrinks services and plans, without running them. */
package dev.concordat.verification.services.plan;

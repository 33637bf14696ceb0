/**
 * A ticket shop on MyBatis-Plus, Druid and dynamic-datasource. {@code Orders} starts and signals
 * the saga of {@code TicketSaga} in the shop's database. Its steps call {@code Bookings} in the
 * database of a tenant, which {@code Tenants} selects. {@code TenantBarriers} maintains the
 * barrier's tables there.
 */
@NullMarked
package tickets;

import org.jspecify.annotations.NullMarked;

package cards;

import org.springframework.test.context.ActiveProfiles;

/** Runs the same cases with {@link RestProvider}. */
@ActiveProfiles("rest-client")
class RestClientRepairTest extends RepairTest {}

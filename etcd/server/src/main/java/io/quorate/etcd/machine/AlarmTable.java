package io.quorate.etcd.machine;

import io.quorate.core.internal.Internal;
import io.quorate.etcd.api.AlarmMember;
import io.quorate.etcd.api.AlarmRequest;
import io.quorate.etcd.api.AlarmResponse;
import io.quorate.etcd.api.AlarmType;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The alarms that members have raised. Each stays until an operator ends it.
 *
 * @hidden
 */
@Internal
public final class AlarmTable {
  private final Set<AlarmMember> raised = new LinkedHashSet<>();

  AlarmTable() {}

  /** The alarms of a type; {@link AlarmType#NONE} for all. */
  public List<AlarmMember> all(AlarmType type) {
    return raised.stream()
        .filter(each -> type == AlarmType.NONE || each.getAlarm() == type)
        .toList();
  }

  /** Whether a member has raised the alarm. */
  public boolean isRaised(AlarmType type) {
    return raised.stream().anyMatch(each -> each.getAlarm() == type);
  }

  /** As in etcd, the answer names what was raised or ended, and has no header. */
  AlarmResponse handle(AlarmRequest request) {
    AlarmMember alarm =
        AlarmMember.newBuilder()
            .setMemberID(request.getMemberID())
            .setAlarm(request.getAlarm())
            .build();
    AlarmResponse.Builder response = AlarmResponse.newBuilder();
    switch (request.getAction()) {
      case GET -> response.addAllAlarms(all(request.getAlarm()));
      case ACTIVATE -> {
        raised.add(alarm);
        response.addAlarms(alarm);
      }
      case DEACTIVATE -> {
        if (raised.remove(alarm)) {
          response.addAlarms(alarm);
        }
      }
      case UNRECOGNIZED -> {}
    }
    return response.build();
  }

  void replace(List<AlarmMember> all) {
    raised.clear();
    raised.addAll(all);
  }
}

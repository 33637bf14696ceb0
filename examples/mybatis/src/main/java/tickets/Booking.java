package tickets;

import com.baomidou.mybatisplus.annotation.IdType;
import com.baomidou.mybatisplus.annotation.TableId;
import lombok.Data;
import org.jspecify.annotations.Nullable;

/** A row in a tenant's database. MyBatis-Plus sets its key when it inserts the row. */
@Data
class Booking {
  @TableId(type = IdType.AUTO)
  private @Nullable Long id;

  private String orderId = "";
  private int seats;
  private boolean issued;
}
